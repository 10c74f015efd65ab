// Keeps the reader's place: the selection, the focus, the scroll position, and what is under the pointer.
import {h, identify} from './dom.js';

const ITEMS = '.concern, tbody tr, .events li, .items li, .gap';
const main = document.getElementById('main');
let pointer = null;

/** Until the pointer moves again, the reader has not chosen what is under it. */
export const forgetPointer = () => pointer = null;

document.addEventListener('pointermove', event => pointer = event.pointerType === 'touch' ? null : event);
document.documentElement.addEventListener('pointerleave', forgetPointer);

/** Names a node by identities, so that it is found again after it was moved or built again. */
function pathOf(node) {
  if (node === main) return [];
  if (!main.contains(node)) return null;
  const [identity] = [...identify(node.parentNode.childNodes)].find(([, it]) => it === node);
  return [...pathOf(node.parentNode), identity];
}

const find = path => path?.reduce((node, identity) => node && identify(node.childNodes).get(identity), main);
const topOf = element => element.getBoundingClientRect().top;
const isVisible = element => element.getBoundingClientRect().bottom > 0 && topOf(element) < innerHeight;

/** The current place, for `restore`. */
export function capture() {
  const selection = getSelection();
  const focused = document.activeElement;
  const selected = selection.isCollapsed ? null : selection.anchorNode.parentElement;
  const items = [...main.querySelectorAll(ITEMS)].filter(isVisible);
  const inUse = items.filter(it => it.contains(selected) || it.contains(focused));
  return {
    focus: pathOf(focused),
    selection: selected && {
      text: selection.toString(),
      ends: [pathOf(selection.anchorNode), selection.anchorOffset, pathOf(selection.focusNode), selection.focusOffset],
    },
    // At the top, a new item must appear and not be scrolled away.
    anchors: scrollY === 0 ? [] : [...inUse, ...items].map(it => ({path: pathOf(it), top: topOf(it)})),
    scrollY,
  };
}

export function restore({focus, selection, anchors, scrollY: before}) {
  if (find(focus) !== document.activeElement) find(focus)?.focus({preventScroll: true});
  if (selection && selection.text !== getSelection().toString()) {
    const [from, fromOffset, to, toOffset] = selection.ends;
    const end = (node, offset) => [node, Math.min(offset, node.length ?? node.childNodes.length)];
    if (find(from) && find(to)) getSelection().setBaseAndExtent(...end(find(from), fromOffset), ...end(find(to), toOffset));
  }
  const anchor = anchors.find(it => find(it.path));
  const wanted = anchor ? scrollY + topOf(find(anchor.path)) - anchor.top : before;
  // Any call would interrupt a smooth scroll.
  if (Math.abs(wanted - scrollY) >= 1) scrollTo(0, wanted);
}

/** Removes the room that `pin` has added. */
export function unpin() {
  main.style.marginTop = document.body.style.minHeight = '';
}

/** Puts an element at this height of the window, and adds room if the page is too short to scroll there. */
function pin(element, top) {
  const wanted = scrollY + topOf(element) - top;
  if (Math.abs(wanted - scrollY) < 1) return;
  main.style.marginTop = `${Math.max(0, -wanted)}px`;
  document.body.style.minHeight = `${wanted + innerHeight}px`;
  scrollTo(0, wanted);
}

/**
 * Runs an update of the page. The item under the pointer stays there, and if it is gone, it leaves a gap until the
 * pointer moves on. The update is never held back, because a resting pointer would then keep outdated advice.
 */
export function keepPlace(update) {
  const place = capture();
  const target = pointer && document.elementFromPoint(pointer.clientX, pointer.clientY);
  const item = target?.closest(ITEMS);
  const hovered = [target?.closest('main :is(.command, a)'), item].filter(Boolean).map(it => [it, topOf(it)]);
  const list = item?.parentNode;
  const siblings = [...list?.children ?? []];
  const height = item?.getBoundingClientRect().height;
  update();
  unpin();
  if (item && !item.isConnected && list.isConnected) {
    const gap = h(`${item.localName}.gap`, {'aria-hidden': 'true'});
    gap.style.height = `${height}px`;
    list.insertBefore(gap, siblings.slice(siblings.indexOf(item)).find(it => it.isConnected) ?? null);
    hovered.push([gap, hovered.at(-1)[1]]);
  }
  restore(place);
  const kept = hovered.find(([it]) => it.isConnected);
  if (kept) pin(...kept);
}

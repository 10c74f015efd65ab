"""Generates incumbent.py, the package as one file that can be copied. Run it after each change.

The modules share one namespace there. So they import each other only with `from ._x import y`, at
the top, and no two of them define the same name.
"""

import ast
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from graphlib import TopologicalSorter
from pathlib import Path

PACKAGE = Path(__file__).with_name("src") / "incumbent"
BUNDLE = Path(__file__).with_name("incumbent.py")
NOTICE = "# Generated from src/incumbent by bundle.py. Copy this file, but do not edit it."


def bundle(package: Path = PACKAGE) -> str:
    sources = {path.stem: path.read_text("utf-8") for path in sorted(package.glob("*.py"))}
    trees = {name: ast.parse(source) for name, source in sources.items()}
    reject_clashes(list(trees.values()))
    order = TopologicalSorter({name: siblings(tree) for name, tree in trees.items()}).static_order()
    parts = [f'{NOTICE}\n"""{ast.get_docstring(trees["__init__"])}\n"""', imports(trees)]
    for name in order:
        header = [trees[name].body[0], *import_statements(trees[name])]
        body = sources[name].splitlines()[header[-1].end_lineno :]
        summary = f"{name}.py\n{ast.get_docstring(trees[name])}".splitlines()
        comment = "\n".join(f"# {line}".rstrip() for line in summary)
        parts += [f"\n{comment}", "\n".join(body).strip()]
    return "\n\n".join(parts) + "\n"


def import_statements(tree: ast.Module) -> list[ast.Import | ast.ImportFrom]:
    return [node for node in tree.body if isinstance(node, ast.Import | ast.ImportFrom)]


def siblings(tree: ast.Module) -> list[str]:
    return [
        str(node.module) for node in tree.body if isinstance(node, ast.ImportFrom) and node.level
    ]


def imports(trees: dict[str, ast.Module]) -> str:
    """Merges the imports from the standard library."""
    modules: set[str] = set()
    members: dict[str, set[str]] = defaultdict(set)
    for tree in trees.values():
        for node in import_statements(tree):
            names = [ast.unparse(alias) for alias in node.names]
            if isinstance(node, ast.Import):
                modules.update(names)
            elif not node.level and node.module != "__future__":
                members[str(node.module)].update(names)
    lines = ["from __future__ import annotations", ""]
    lines += [f"import {module}" for module in sorted(modules)]
    lines += [f"from {it} import {', '.join(sorted(members[it]))}" for it in sorted(members)]
    return "\n".join(lines)


def reject_clashes(trees: list[ast.Module]) -> None:
    counts = Counter(name for tree in trees for name in definitions(tree))
    if clashes := [name for name, count in counts.items() if count > 1]:
        sys.exit(f"Several modules define {', '.join(clashes)}. Rename one of each.")


def definitions(tree: ast.Module) -> Iterator[str]:
    for node in tree.body:
        if isinstance(node, ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef):
            yield node.name
        elif isinstance(node, ast.Assign):
            yield from map(ast.unparse, node.targets)
        elif isinstance(node, ast.AnnAssign):
            yield ast.unparse(node.target)


if __name__ == "__main__":
    BUNDLE.write_text(bundle(), "utf-8", newline="\n")

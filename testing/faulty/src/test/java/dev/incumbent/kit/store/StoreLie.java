package dev.incumbent.kit.store;

import dev.incumbent.kit.Liar;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What the client of a store does wrong, and which checks of which kit must find that out. */
enum StoreLie implements Liar {
  NONE(Kit.STORE),

  OVERLOOKS_THE_VERSION(
      Kit.STORE,
      "changesARecordOnlyIfItHasThatVersion",
      "keepsEveryVersionApart",
      "losesNoWriteOfSeveralClientsAtOnce",
      "takesNoRecordMadeAnewForTheOldOne",
      "doesNotKnowAWriteWhoseReplyWasLost"),
  ADDS_OVER_A_RECORD(Kit.STORE, "changesARecordOnlyIfItHasThatVersion"),
  CHECKS_BEFORE_IT_WRITES(Kit.STORE, "losesNoWriteOfSeveralClientsAtOnce"),
  COMPARES_REVISIONS_ONLY(Kit.STORE, "takesNoRecordMadeAnewForTheOldOne"),
  KEEPS_VERSIONS_AS_DOUBLES(Kit.STORE, "keepsEveryVersionApart"),
  CUTS_LONG_BODIES(Kit.STORE, "keepsBodiesOfEverySizeThatItStates"),
  READS_FROM_A_CACHE(Kit.STORE, "readsWhatOthersHaveWritten"),
  IGNORES_THE_CASE(Kit.STORE, "keepsEveryNameApart", "listsNamesInPages", "tellsWhatOthersChanged"),
  BEGINS_EVERY_PAGE_ANEW(Kit.STORE, "keepsEveryNameApart", "listsNamesInPages"),
  TAKES_A_PREFIX_FOR_A_PATTERN(Kit.STORE, "listsNamesInPages"),
  MAKES_AN_ID_FOR_EACH_CLIENT(
      Kit.STORE,
      "hasOneIdForAllItsClients",
      "createsNoIdIfItsSetupIsDisabled",
      "losesNoWriteOfSeveralClientsAtOnce"),
  ALWAYS_CREATES_AN_ID(Kit.STORE, "createsNoIdIfItsSetupIsDisabled"),
  WRITES_AT_ANY_SERVER(Kit.STORE, "writesOnlyAtTheServerThatIsNamed"),
  TELLS_ONE_CHANGE_ONLY(Kit.STORE, "tellsWhatOthersChanged"),
  TAKES_A_LOST_REPLY_FOR_A_REFUSAL(Kit.STORE, "doesNotKnowAWriteWhoseReplyWasLost"),
  WAITS_FOR_EVER(
      Kit.STORE, "failsInTimeWhileTheWireIsSilent", "doesNotKnowAWriteWhoseReplyWasLost"),
  CONNECTS_WHEN_IT_IS_OPENED(Kit.STORE, "opensWhileNobodyAnswers"),
  NEVER_CONNECTS_AGAIN(
      Kit.STORE,
      "goesOnAfterItsConnectionsWereReset",
      "readsARotatedSecretFile",
      "opensWhileNobodyAnswers",
      "failsInTimeWhileTheWireIsSilent",
      "doesNotKnowAWriteWhoseReplyWasLost"),
  READS_ITS_PASSWORD_ONCE(Kit.STORE, "readsARotatedSecretFile"),
  NEEDS_ITS_PASSWORD_FILE(Kit.STORE, "readsARotatedSecretFile"),
  LEAVES_CONNECTIONS_OPEN(
      Kit.STORE, "leavesNoConnectionOpen", "holdsItsLivenessLockAsLongAsItsConnection"),
  OVERLOOKS_A_LOST_LOCK(Kit.STORE, "holdsItsLivenessLockAsLongAsItsConnection"),
  TAKES_EVERY_LOCK_FOR_FREE(Kit.STORE, "holdsItsLivenessLockAsLongAsItsConnection"),
  CLOSES_ONCE(Kit.STORE, "closesTwice"),

  NEEDS_FAST_ANSWERS(Kit.FAULTS, "electsWhileEveryCallIsSlow"),
  IS_STUCK_AFTER_SILENCE(
      Kit.FAULTS,
      "electsOneAtATimeThoughAnswersComeTooLate",
      "electsOneAtATimeThoughRepliesAreLost",
      "replacesALeaderWhoseWireIsSilent"),
  IS_STUCK_AFTER_A_RESET(
      Kit.FAULTS,
      "replacesALeaderWhoseConnectionsAreCut",
      "electsOneAtATimeThroughARestartOfTheServer",
      "electsOneAtATimeThroughAFailoverOfTheServer"),
  TAKES_SILENCE_FOR_SUCCESS(Kit.FAULTS, "replacesALeaderWhoseWireIsSilent"),
  TAKES_A_RESET_FOR_SUCCESS(Kit.FAULTS, "replacesALeaderWhoseConnectionsAreCut"),
  MAKES_NO_RECORD_ANEW(Kit.FAULTS, "grantsNoOldTokenWhenItsRecordWasDeleted"),
  REFUSES_OLDER_REVISIONS(Kit.FAULTS, "grantsNoOldTokenWhenAnOlderBackupWasPutBack");

  /** Which of the kits tries it. */
  enum Kit {
    STORE,
    FAULTS
  }

  private final Kit kit;

  @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable set of strings.
  private final Set<String> convictedBy;

  StoreLie(Kit kit, String... convictedBy) {
    this.kit = kit;
    this.convictedBy = Set.of(convictedBy);
  }

  /** Those that are told to that kit. */
  static List<StoreLie> to(Kit kit) {
    return Stream.of(values()).filter(lie -> lie != NONE && lie.kit == kit).toList();
  }

  /** By these, too, when a call happens to be under way, or the machine to be busy. */
  @Override
  public Set<String> sometimesBy() {
    return switch (this) {
      case NEEDS_FAST_ANSWERS, IS_STUCK_AFTER_SILENCE, IS_STUCK_AFTER_A_RESET ->
          others("electsOneAtATime", "replaces", "grants");
      case TAKES_SILENCE_FOR_SUCCESS, TAKES_A_RESET_FOR_SUCCESS ->
          others("electsOneAtATime", "replaces");
      case ADDS_OVER_A_RECORD -> Set.of("losesNoWriteOfSeveralClientsAtOnce");
      case READS_FROM_A_CACHE -> Set.of("failsInTimeWhileTheWireIsSilent");
      default -> Set.of();
    };
  }

  private Set<String> others(String... beginnings) {
    Set<String> names = new TreeSet<>();
    for (StoreLie lie : values()) {
      names.addAll(lie.convictedBy);
    }
    names.removeIf(name -> Stream.of(beginnings).noneMatch(name::startsWith));
    names.removeAll(convictedBy);
    return names;
  }

  @Override
  public Set<String> convictedBy() {
    return new TreeSet<>(convictedBy);
  }
}

package dev.incumbent.kit.store;

import dev.incumbent.kit.Defect;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The ways in which a store's client can be wrong, and the kit and checks that detect each. */
enum StoreDefect implements Defect {
  NONE(Kit.STORE),

  IGNORES_THE_VERSION(
      Kit.STORE,
      "changesARecordOnlyIfItHasThatVersion",
      "keepsEveryVersionApart",
      "losesNoWriteOfSeveralClientsAtOnce",
      "takesNoRecordMadeAnewForTheOldOne",
      "doesNotKnowAWriteWhoseReplyWasLost"),
  OVERWRITES_ON_INSERT(Kit.STORE, "changesARecordOnlyIfItHasThatVersion"),
  CHECKS_BEFORE_IT_WRITES(Kit.STORE, "losesNoWriteOfSeveralClientsAtOnce"),
  COMPARES_REVISIONS_ONLY(Kit.STORE, "takesNoRecordMadeAnewForTheOldOne"),
  KEEPS_VERSIONS_AS_DOUBLES(Kit.STORE, "keepsEveryVersionApart"),
  TRUNCATES_LONG_BODIES(Kit.STORE, "keepsBodiesOfEverySizeThatItStates"),
  READS_FROM_A_CACHE(Kit.STORE, "readsWhatOthersHaveWritten"),
  IGNORES_THE_CASE(Kit.STORE, "keepsEveryNameApart", "listsNamesInPages", "tellsWhatOthersChanged"),
  IGNORES_THE_PAGE_CURSOR(Kit.STORE, "keepsEveryNameApart", "listsNamesInPages"),
  TREATS_DAMAGE_AS_ABSENCE(Kit.STORE, "reportsADamagedEntryAsNeitherAbsentNorAnOutage"),
  TREATS_DAMAGE_AS_AN_OUTAGE(Kit.STORE, "reportsADamagedEntryAsNeitherAbsentNorAnOutage"),
  LISTS_VACANT_AS_HELD(Kit.STORE, "listsHeldElectionsIfItSaysSo"),
  TREATS_A_PREFIX_AS_A_PATTERN(Kit.STORE, "listsNamesInPages"),
  CREATES_AN_ID_FOR_EACH_CLIENT(
      Kit.STORE,
      "hasOneIdForAllItsClients",
      "createsNoIdIfItsSetupIsDisabled",
      "losesNoWriteOfSeveralClientsAtOnce"),
  ALWAYS_CREATES_AN_ID(Kit.STORE, "createsNoIdIfItsSetupIsDisabled"),
  WRITES_AT_ANY_SERVER(Kit.STORE, "writesOnlyAtTheServerThatIsNamed"),
  REPORTS_ONE_CHANGE_ONLY(
      Kit.STORE,
      "tellsWhatOthersChanged",
      "reportsEveryRestartOfItsSubscription",
      "s2_reportsADeletedRecordIfItSharesRenewalsByDefault"),
  HIDES_DELETIONS(Kit.STORE, "s2_reportsADeletedRecordIfItSharesRenewalsByDefault"),
  RESUBSCRIBES_SILENTLY(Kit.STORE, "reportsEveryRestartOfItsSubscription"),
  CARRIES_THE_PREVIOUS_RECORD(Kit.STORE, "carriesEachWatchedRecordOrAsksForARead"),
  ENDS_A_WATCH_SILENTLY(Kit.STORE, "carriesEachWatchedRecordOrAsksForARead"),
  TREATS_A_LOST_REPLY_AS_A_CONFLICT(Kit.STORE, "doesNotKnowAWriteWhoseReplyWasLost"),
  NEVER_TIMES_OUT(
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
  IGNORES_A_LOST_LOCK(Kit.STORE, "holdsItsLivenessLockAsLongAsItsConnection"),
  REPORTS_EVERY_LOCK_AS_FREE(Kit.STORE, "holdsItsLivenessLockAsLongAsItsConnection"),
  STAYS_IDLE(Kit.STORE, "reportsALockLostWhileIdleOnceItIsNeeded"),
  CLOSES_ONCE(Kit.STORE, "closesTwice"),

  NEEDS_FAST_ANSWERS(Kit.FAULTS, "electsWhileEveryCallIsSlow"),
  IS_STUCK_AFTER_A_TIMEOUT(
      Kit.FAULTS,
      "electsOneAtATimeThoughAnswersComeTooLate",
      "electsOneAtATimeThoughRepliesAreLost",
      "replacesALeaderWhoseWireIsSilent"),
  IS_STUCK_AFTER_A_RESET(
      Kit.FAULTS,
      "replacesALeaderWhoseConnectionsAreCut",
      "electsOneAtATimeThroughARestartOfTheServer",
      "electsOneAtATimeThroughAFailoverOfTheServer"),
  TREATS_A_TIMEOUT_AS_SUCCESS(Kit.FAULTS, "replacesALeaderWhoseWireIsSilent"),
  TREATS_A_RESET_AS_SUCCESS(Kit.FAULTS, "replacesALeaderWhoseConnectionsAreCut"),
  NEVER_RECREATES_A_RECORD(Kit.FAULTS, "grantsNoOldTokenWhenItsRecordWasDeleted"),
  REFUSES_OLDER_REVISIONS(Kit.FAULTS, "grantsNoOldTokenWhenAnOlderBackupWasPutBack");

  /** The kit that must detect a defect. */
  enum Kit {
    STORE,
    FAULTS
  }

  private final Kit kit;

  @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable set of strings.
  private final Set<String> detectedBy;

  StoreDefect(Kit kit, String... detectedBy) {
    this.kit = kit;
    this.detectedBy = Set.of(detectedBy);
  }

  /** Returns the defects that the given kit must detect. */
  static List<StoreDefect> to(Kit kit) {
    return Stream.of(values()).filter(defect -> defect != NONE && defect.kit == kit).toList();
  }

  /**
   * Returns the checks that also detect this defect if a call is in flight or the machine is busy.
   */
  @Override
  public Set<String> sometimesDetectedBy() {
    return switch (this) {
      case NEEDS_FAST_ANSWERS, IS_STUCK_AFTER_A_TIMEOUT, IS_STUCK_AFTER_A_RESET ->
          others("electsOneAtATime", "replaces", "grants");
      case TREATS_A_TIMEOUT_AS_SUCCESS, TREATS_A_RESET_AS_SUCCESS ->
          others("electsOneAtATime", "replaces");
      case OVERWRITES_ON_INSERT -> Set.of("losesNoWriteOfSeveralClientsAtOnce");
      case READS_FROM_A_CACHE -> Set.of("failsInTimeWhileTheWireIsSilent");
      default -> Set.of();
    };
  }

  private Set<String> others(String... prefixes) {
    Set<String> names = new TreeSet<>();
    for (StoreDefect defect : values()) {
      names.addAll(defect.detectedBy);
    }
    names.removeIf(name -> Stream.of(prefixes).noneMatch(name::startsWith));
    names.removeAll(detectedBy);
    return names;
  }

  @Override
  public Set<String> detectedBy() {
    return new TreeSet<>(detectedBy);
  }
}

package io.gleaner.worker.state;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.Bytes;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.queue.DeliveryId;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.HashTreePSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * Changes each field of a worker's state in turn. A copy of the state must keep the change, and the
 * {@link Fingerprint} must show it, or the model checker would skip states that it has never seen.
 */
class MachineStateTest {
  /** The fields that the fingerprint leaves out, each with the reason why it may. */
  private static final Map<String, String> EXCUSED =
      Map.ofEntries(
          entry(
              "LaneSet.nextLane",
              "only the order of lanes matters, and a new lane is always the last"),
          entry(
              "Heartbeats.lastSentAt",
              "it matters only if the Job's lease exceeds the short lease, and the model's does not"),
          entry("Admission.leftOutReported", "it only prevents a repeated message"),
          entry(
              "Assignments.lastRetryDue",
              "it matters only in an allocation, and the model has none"),
          entry(
              "Assignments.workers",
              "it spaces out the polls, and the model's are always a heartbeat apart"),
          entry("Lifetime.allocation", "the model has no allocations"),
          entry(
              "Prefetch.meanBytes",
              "the model's items are far too small to reach a limit on bytes"),
          entry(
              "Distance.commitBytes",
              "the model's outputs are far too small to reach a limit on bytes"),
          entry(
              "InFlightItem.extraShares",
              "the model has no Job in which all items state the same memory"),
          entry(
              "InFlightItem.terminatedAt",
              "it starts the grace period, and the model's handlers stop at once"),
          entry(
              "InFlightItem.mayRunEarly",
              "it matters only in a submitted Job, and the model has none"));

  private static final DeliveryId DELIVERY = new DeliveryId(1, 1);
  private static final WorkItem OTHER_ITEM = new WorkItem(2, Bytes.EMPTY);
  private static final ModelSizes SIZES = new ModelSizes(ModelSizes.units(2, 1), List.of(), 0);

  /** A different value for each field that is not a number, a boolean or an enum. */
  private static final Map<String, Object> OTHER_VALUES =
      Map.ofEntries(
          entry("LedgerSession.uid", "uid"),
          entry("LedgerSession.spec", Specs.of("{}")),
          entry("LedgerSession.view", MachineCase.ACTIVE),
          entry("LedgerSession.awaited", HashTreePSet.singleton(LedgerRequest.Renew.class)),
          entry(
              "LedgerSession.toResend",
              TreePVector.singleton(new LedgerRequest.Release("a", List.of(), false))),
          entry("LaneSet.credits", TreePMap.singleton(1, 1)),
          entry("LaneSet.aside", HashTreePSet.singleton(DELIVERY)),
          entry("Workload.prefetch", Prefetch.UNKNOWN.slow()),
          entry("Assignments.size", SIZES.ofWorker(1)),
          entry(
              "Assignments.reserved",
              TreePMap.singleton(0L, new Backlog.Reservation(0, 0, Size.NONE))),
          entry("Assignments.returned", TreePSet.singleton(0L)),
          entry("Lifetime.refusal", "refused"),
          entry("Lifetime.failure", new WorkerEffect.Exit(ExitCode.ERROR, "gone")),
          entry("Lifetime.allocation", AllocationState.begin(AllocationLimits.UNLIMITED, 0, 0)),
          entry("InFlightItem.work", OTHER_ITEM),
          entry("InFlightItem.deliveries", TreePSet.singleton(DELIVERY)),
          entry("InFlightItem.grant", new Grant(1, 1)),
          entry("InFlightItem.extension", new LeaseExtension.Pending(1, 1)),
          entry("InFlightItem.outcome", MachineCase.DONE),
          entry("InFlightItem.doneInParts", List.of(1L)),
          entry("InFlightItem.toPublish", List.of(OTHER_ITEM)));

  /** Some fields count only with a limit on items, with growing leases or before a freeze. */
  private static final Model MODEL = Model.sharing(Setup.of(3, ModelFault.FREEZE).growing(), 1);

  /** Returns the fields to change. Those of InFlightItems follow from the items that it holds. */
  static Stream<Field> fields() {
    return Stream.concat(parts(), Stream.of(InFlightItem.class, Prefetch.class))
        .filter(type -> type != InFlightItems.class)
        .flatMap(MachineStateTest::fieldsOf);
  }

  @ParameterizedTest
  @MethodSource("fields")
  void theFingerprintIncludesAFieldUnlessItIsExcused(Field field) throws Exception {
    long before = fingerprint(busyWorker());
    long after = fingerprint(withChanged(field));
    String excuse = EXCUSED.get(nameOf(field));
    if (excuse == null) {
      assertThat(after)
          .as("add %s to WorkerPrint or to EXCUSED", nameOf(field))
          .isNotEqualTo(before);
    } else {
      assertThat(after).as("%s is excused because %s", nameOf(field), excuse).isEqualTo(before);
    }
  }

  @Test
  void everyExcuseNamesAField() {
    assertThat(fields().map(MachineStateTest::nameOf)).containsAll(EXCUSED.keySet());
  }

  @ParameterizedTest
  @MethodSource("fields")
  void aCopyKeepsEveryField(Field field) throws Exception {
    MachineState state = withChanged(field);
    assertThat(field.get(ownerOf(field, state.copy()))).isEqualTo(field.get(ownerOf(field, state)));
  }

  @Test
  void aCopySharesNoPartWithItsOriginal() throws Exception {
    for (Field part : fieldsOf(MachineState.class).toList()) {
      assertThat(part.get(MachineState.START.copy())).isNotSameAs(part.get(MachineState.START));
    }
  }

  @Test
  void everyFieldIsPrivateToOnePart() {
    assertThat(fieldsOf(MachineState.class))
        .allMatch(part -> Modifier.isFinal(part.getModifiers()));
    assertThat(parts()).allMatch(part -> part.getPackageName().equals(getClass().getPackageName()));
    assertThat(parts().flatMap(MachineStateTest::fieldsOf))
        .allMatch(field -> Modifier.isPrivate(field.getModifiers()));
  }

  /** Returns a state in which every field matters. */
  private static MachineState busyWorker() {
    MachineState state = MachineState.START.copy();
    state.assignments.useBacklog(SIZES.ofWorker(0));
    state.barriers.requireForEnd();
    for (long index = 0; index < 2; index++) {
      InFlightItem item = new InFlightItem(new WorkItem(index, Bytes.EMPTY), TreePSet.empty());
      state.items.put(item.moveTo(InFlightItem.Step.RUNNING));
    }
    return state;
  }

  private static long fingerprint(MachineState state) {
    World world = MODEL.start();
    world.workers[0] = world.workers[0].step(state, 0);
    return Fingerprint.of(MODEL, world);
  }

  private static MachineState withChanged(Field field) throws ReflectiveOperationException {
    MachineState state = busyWorker();
    Object owner = ownerOf(field, state);
    if (owner instanceof Prefetch) {
      // The fields of a record cannot be set.
      List<Object> values = new ArrayList<>();
      for (Field each : fieldsOf(Prefetch.class).toList()) {
        values.add(each.equals(field) ? otherValue(each, owner) : each.get(owner));
      }
      Object changed = Prefetch.class.getDeclaredConstructors()[0].newInstance(values.toArray());
      state.workload.updatePrefetch((Prefetch) changed);
    } else {
      field.set(owner, otherValue(field, owner));
    }
    return state;
  }

  private static Object otherValue(Field field, Object owner) throws IllegalAccessException {
    Object value = field.get(owner);
    return switch (value) {
      case Boolean flag -> !flag;
      case Number _ -> 1_000;
      case Enum<?> _ -> {
        Object[] constants = field.getType().getEnumConstants();
        yield constants[constants[0].equals(value) ? 1 : 0];
      }
      case null, default ->
          Objects.requireNonNull(
              OTHER_VALUES.get(nameOf(field)), "add " + nameOf(field) + " to OTHER_VALUES");
    };
  }

  private static Object ownerOf(Field field, MachineState state) throws IllegalAccessException {
    List<Object> owners =
        new ArrayList<>(List.of(state.items.values().get(1), state.workload.prefetch()));
    for (Field part : fieldsOf(MachineState.class).toList()) {
      owners.add(part.get(state));
    }
    return owners.stream().filter(field.getDeclaringClass()::isInstance).findFirst().orElseThrow();
  }

  private static Stream<Class<?>> parts() {
    return fieldsOf(MachineState.class).map(Field::getType);
  }

  private static Stream<Field> fieldsOf(Class<?> type) {
    Field[] fields = type.getDeclaredFields();
    Field.setAccessible(fields, true);
    return Stream.of(fields).filter(field -> !Modifier.isStatic(field.getModifiers()));
  }

  private static String nameOf(Field field) {
    return field.getDeclaringClass().getSimpleName() + "." + field.getName();
  }
}

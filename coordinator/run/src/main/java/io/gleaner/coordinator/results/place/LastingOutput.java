package io.gleaner.coordinator.results.place;

/**
 * A standard output that outlasts a coordinator's state folder, and that its successor continues: a
 * pod's log, or a file behind {@code >>}.
 */
public interface LastingOutput {
  /** The log of a pod. That of an earlier pod is taken on trust. */
  LastingOutput POD_LOG =
      new LastingOutput() {
        @Override
        public String mark() {
          return "pod";
        }

        @Override
        public boolean continues(String mark) {
          return mark.equals(mark());
        }
      };

  /** Returns one word that stands for what has been printed so far. */
  String mark();

  /** Returns whether this output still has what another process had printed at a mark. */
  boolean continues(String mark);
}

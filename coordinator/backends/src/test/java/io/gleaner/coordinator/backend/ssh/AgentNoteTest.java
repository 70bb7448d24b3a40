package io.gleaner.coordinator.backend.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentNoteTest {
  private static final String SESSION = "session-0123abcd-4567";
  private static final AgentNote.Origin ORIGIN =
      new AgentNote.Origin(SshHost.parseAll(List.of("ssh -J gate me@lab1:22")).get(0), 2, "d");

  @TempDir Path path;

  @Test
  void aNoteIsStoredForAsLongAsItHasWorkers() {
    AgentNote note = noteOf("/home/naïve = 'x'\\/" + SESSION);
    note.add("lab1-1", 3);

    AgentNote read = AgentNote.readAll(folder()).get(0);
    assertThat(read.origin).isEqualTo(ORIGIN);
    assertThat(read.facts).isEqualTo(note.facts);
    assertThat(read.workers()).isEqualTo(Map.of("lab1-1", 3));

    read.remove("lab1-1");
    assertThat(path).isEmptyDirectory();
  }

  @Test
  void damagedNotesAreSkippedSoThatNoOtherFolderIsRemoved() {
    noteOf("/home/me").add("lab1-1", 0);
    folder().write("ssh-session-empty", "");

    assertThat(AgentNote.readAll(folder())).isEmpty();
  }

  private AgentNote noteOf(String remoteFolder) {
    return new AgentNote(
        folder(),
        ORIGIN,
        new AgentFacts(Map.of("session", SESSION, "folder", remoteFolder, "pid", "7")));
  }

  private StateFolder folder() {
    return new StateFolder(new JobName("j"), path);
  }
}

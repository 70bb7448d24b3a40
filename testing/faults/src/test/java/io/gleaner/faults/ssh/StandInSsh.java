package io.gleaner.faults.ssh;

import java.nio.file.Path;
import java.util.Map;

/** A stand-in for ssh, whose hosts are this machine with another home folder and name. */
public final class StandInSsh {
  /**
   * The stand-in script. If a file HOST.error exists, the login fails with its text. A file HOST.rc
   * acts as the host's .bashrc.
   */
  private static final String SSH =
      """
      #!/bin/sh
      [ "$1" != -G ] || exit 0
      for word; do THERE=$command; command=$word; done
      here=${0%%/bin/ssh}
      [ ! -e "$here/$THERE.error" ] || { cat "$here/$THERE.error" >&2; exit 255; }
      export THERE HOME="$here/home" XDG_CACHE_HOME= JAVA_HOME='%s'
      unset EXPORTED
      cd "$HOME"
      [ ! -e "$here/$THERE.rc" ] || . "$here/$THERE.rc"
      exec sh -c "$command"
      """
          .formatted(System.getProperty("java.home"));

  private StandInSsh() {}

  /** Returns a workspace whose lines use the stand-in. */
  static Workspace in(Path folder) {
    Workspace here = new Workspace(folder, folder.resolve("bin"));
    here.write("bin/ssh", SSH);
    here.write("home/.profile", "");
    return here;
  }

  /** Returns a workspace whose host "far" does not see its folder. */
  public static Workspace withFarHost(Path folder) {
    Workspace here = in(folder);
    // The host's probe of the run's folder is answered after the file that it seeks has gone.
    here.write("far.rc", "PATH=$here/tools:$PATH");
    here.write(
        "tools/head",
        "#!/bin/sh\nPATH=${PATH#*:}\n[ \"$1\" = -n ] || exec head \"$@\"\n"
            + "head \"$@\" | sed s/gleaner-probe/elsewhere/");
    return here;
  }

  /** Writes the stand-in to a folder, and returns the variables with which a run uses it. */
  public static Map<String, String> variablesIn(Path folder) {
    return in(folder).variables();
  }
}

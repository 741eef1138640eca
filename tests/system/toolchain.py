"""deploy/toolchain.sh, on a machine whose compilers and whose micromamba are stand-ins."""
import os
import platform
import shutil

from marks import shows
from support import ROOT, Run, check, check_equal, read_bytes, test, write_bytes

NEW = {"c++": "16.1.0", "cmake": "cmake version 4.4.0", "node": "v26.0.0"}
OLD = {"c++": "15.9.0", "cmake": "cmake version 4.3.10", "node": "v9.0.0"}
COMPILER = "gxx_impl_linux-" + platform.machine().removeprefix("x86_")
# It notes the package. Each program that it installs prints its version and its arguments.
MICROMAMBA = """while [ "$1" != --prefix ]; do shift; done
for package; do :; done
echo "$package" >>"$XDG_CACHE_HOME/asked"
mkdir -p "$2/bin"
for name in $(uname -m)-conda-linux-gnu-g++ cmake node; do
  printf '#!/bin/sh\\necho 99 "$@"\\n' >"$2/bin/$name"
  chmod +x "$2/bin/$name"
done"""


class Machine:
    def __init__(self, t, name, versions):
        self.t, self.home = t, t.path(name)
        os.makedirs(f"{self.home}/bin")
        for program in "bash chmod flock ln mkdir mv rm sort uname".split():
            os.symlink(shutil.which(program), f"{self.home}/bin/{program}")
        for program, version in versions.items():
            self.add(program, f"echo {version}")
        write_bytes(f"{self.home}/asked", b"")

    def add(self, program, script):
        path = write_bytes(f"{self.home}/bin/{program}", f"#!/bin/sh\n{script}\n".encode())
        os.chmod(path, 0o755)

    def run(self, *command, wanted=0):
        return Run(list(command), self.t.directory,
                   {"PATH": f"{self.home}/bin", "XDG_CACHE_HOME": self.home}).finish(wanted)

    def provide(self, wanted=0):
        return self.run(f"{ROOT}/deploy/toolchain.sh", "--node", wanted=wanted)

    def installed(self):
        return read_bytes(f"{self.home}/asked").decode().split()


@test
def the_toolchain_installs_only_what_is_too_old_and_only_once(t):
    for old, package in ((None, None), ("c++", f"{COMPILER}>=16"), ("cmake", "cmake>=4.4"),
                         ("node", "nodejs>=26")):
        machine = Machine(t, f"with old {old}", NEW | ({old: OLD[old]} if old else {}))
        machine.add("micromamba", MICROMAMBA)
        for _ in range(2):
            folder = machine.provide().out.removesuffix("\n")
            check_equal(machine.installed(), [package] if old else [], "the installed packages")
        if old:
            told = machine.run(f"{folder}/{old}", "a b").out
            check(told.startswith("99 ") and told.endswith(" a b\n"), f"the new {old} says {told}")


@test
def without_micromamba_the_toolchain_says_what_to_install(t):
    Machine(t, "new", NEW).provide()
    for name, versions in (("old", OLD), ("bare", {})):
        refused = Machine(t, name, versions).provide(wanted=1)
        check("needs GCC 16" in refused.err and "install micromamba" in refused.err, refused.err)
        check_equal(refused.out, "", "the folder for PATH")


@test
def cmake_refuses_a_compiler_that_is_too_old_for_the_toolchain(t):
    for kind, cross, old, new in (("GNU", "OFF", "15.9", "16.1"), ("GNU", "ON", "14.9", "15.1"),
                                  ("Clang", "OFF", "21.9", "22.1")):
        for version, wanted in ((old, 1), (new, 0)):
            told = Run(["cmake", f"-DCMAKE_CXX_COMPILER_ID={kind}",
                        f"-DCMAKE_CROSSCOMPILING={cross}",
                        f"-DCMAKE_CXX_COMPILER_VERSION={version}", "-P",
                        f"{ROOT}/deploy/cmake/compiler.cmake"], t.directory).finish(wanted).err
            check_equal("deploy/toolchain.sh" in told, bool(wanted), f"advice in {told}")


@test
@shows("README.md")
def the_programs_run_with_the_libraries_of_debian(t):
    """The loader of this machine may prefer the newer libraries of the compiler."""
    libraries = {"LD_LIBRARY_PATH": f"/usr/lib/{platform.machine()}-linux-gnu", "LD_BIND_NOW": "1"}
    for name in ("dfsd", "dfsctl", "mount.zdfs", "zdfs-kube"):
        Run([f"{t.bin}/{name}", "--help"], t.directory, os.environ | libraries).finish()
        section = Run(["readelf", "--dynamic", f"{t.bin}/{name}"], t.directory).finish().out
        check("libstdc++" not in section, f"{name} needs the C++ library of the compiler")
        check("PATH)" not in section, f"{name} names a folder of the build machine: {section}")

"""A trial that makes each call twice: in a local folder and on a mount."""
import os
from typing import Any

from .program import Call
from .reference import Reference
from .results import expect
from .rig import WITNESS, Rig
from .runner import Trial
from .tolerance import Tolerance


class Comparison(Trial):
    def __init__(self, rig: Rig) -> None:
        self.rig = rig
        self.folder = rig.new_name()
        self._arrived: set[str] = set()
        self.reference = Reference(os.path.join(rig.local_top, self.folder), rig.local)
        self.tolerance = Tolerance(self.reference)

    def admits(self, call: Call) -> bool:
        handles = self.reference.handles
        has_handles = all(name in handles and handles[name].machine == call.by
                          for name in call.handles())
        return has_handles and self.tolerance.is_defined(call)

    def perform(self, call: Call) -> None:
        self.compare(*self.on_both(call))

    def on_both(self, call: Call) -> tuple[Any, Any]:
        """The results of the cluster and of the local folder."""
        wanted = self.in_local_folder(call)
        self.tolerance.note(call, wanted)
        return self.in_cluster(call), wanted

    def in_local_folder(self, call: Call) -> Any:
        return self.reference.perform(call)

    def arrive(self, machine: str) -> None:
        """Programs are too short to earn a lease. So the first caller makes the folder, which gives
        it one. The other machine stays away until it calls, and then asks for its own."""
        if machine in self._arrived:
            return
        if self._arrived:
            self.rig.ask_for_lease(machine, self.folder)
        else:
            self.rig.make_folder(machine, self.folder)
        self._arrived.add(machine)
        self.rig.enter(machine, self.folder)

    def need_folder(self) -> None:
        if not self._arrived:
            self.arrive("A")

    def in_cluster(self, call: Call) -> Any:
        self.arrive(call.by)
        return self.rig.mounted[call.by].perform(call)

    def compare(self, got: Any, wanted: Any, what: str = "") -> None:
        expect(self.tolerance.adjusted(got, wanted), wanted, what)

    def compare_tree(self, machine: str, only_opened: bool = False) -> None:
        wanted = self.rig.local["A"].ask("tree", only_opened=only_opened)
        got = self.rig.enter(machine, self.folder).ask("tree", only_opened=only_opened)
        self.compare(got, wanted, f"the tree on {machine}")

    def finish(self) -> None:
        self.need_folder()
        for handle in reversed(list(self.reference.handles.values())):
            call = Call(handle.machine, "unmap" if handle.mapped_from else "close",
                        {"fd": handle.name})
            self.compare(*self.on_both(call), str(call))
        self.compare_tree(WITNESS)

    def close(self) -> None:
        self.reference.remove()

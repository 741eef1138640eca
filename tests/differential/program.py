"""Programs of calls, and their form as text.

Each line has one call. It begins with who makes the call, and with a user other than root:

    A open(fd='f1', path='d/a', flags='RDWR|CREAT', mode='644')
    B/1000 unlink(path='@f2/a')

`fd` and `to` name a descriptor or a mapping. A path begins at the folder of the program, or with
`@f2` at that descriptor. The path `@f2` alone is the file of the descriptor, by way of /proc.
"""
import ast
import dataclasses
import re
from collections.abc import Iterable
from typing import Any

ROOT_USER = 0
LINE = re.compile(r"(?P<by>\w+)(/(?P<user>\d+))? (?P<call>\w+\(.*\))")


@dataclasses.dataclass(frozen=True)
class Call:
    by: str  # a mount, "dfsctl" or "S3"
    name: str
    arguments: dict[str, Any]
    user: int = ROOT_USER

    def __getitem__(self, argument: str) -> Any:
        return self.arguments[argument]

    def __str__(self) -> str:
        user = "" if self.user == ROOT_USER else f"/{self.user}"
        arguments = ", ".join(f"{name}={value!r}" for name, value in self.arguments.items())
        return f"{self.by}{user} {self.name}({arguments})"

    def words(self) -> set[str]:
        """Who calls, the name of the call, its flags and its way."""
        texts = [self.arguments.get(name, "") for name in ("flags", "way")]
        return {self.by, self.name, *"|".join(texts).split("|")} - {""}

    def paths(self) -> list[str]:
        return [self[name] for name in ("path", "new") if name in self.arguments]

    def handles(self) -> list[str]:
        """The descriptors and mappings that must exist before the call."""
        named = () if self.name == "open" else ("fd", "to")
        bases = [split_path(path)[0] for path in self.paths()]
        return [*(self[name] for name in named if name in self.arguments), *filter(None, bases)]


def split_path(path: str) -> tuple[str | None, str]:
    """The descriptor at which the path begins, if any, and the rest."""
    if not path.startswith("@"):
        return None, path
    base, _, rest = path[1:].partition("/")
    return base, rest


def text_of(program: Iterable[Call]) -> str:
    return "".join(f"{call}\n" for call in program)


def parse(text: str) -> list[Call]:
    """Skips empty lines and those that begin with #. Raises ValueError for a bad line."""
    lines = [line.strip() for line in text.splitlines()]
    return [parse_call(line) for line in lines if line and not line.startswith("#")]


def parse_call(line: str) -> Call:
    found = LINE.fullmatch(line)
    try:
        tree = ast.parse(found["call"], mode="eval").body if found else None
    except SyntaxError:
        tree = None
    if not found or not isinstance(tree, ast.Call) or tree.args:
        raise ValueError(f"this line is not a call: {line}")
    arguments = {str(each.arg): ast.literal_eval(each.value) for each in tree.keywords}
    return Call(found["by"], ast.unparse(tree.func), arguments, int(found["user"] or ROOT_USER))

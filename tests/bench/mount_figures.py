"""Collects the figures of the mount's benchmark and prints their medians as tables."""
import statistics
import sys

SPEED = "work"


def cell_of(values: list[float | None]) -> str:
    known = [value for value in values if value is not None]
    if not known:
        return "-"
    median = statistics.median(known)
    return f"{median:,.{0 if median >= 100 else 2 if median >= 1 else 3}f}"


class Figures:
    def __init__(self, subjects: list[str]) -> None:
        self.subjects = list(subjects)  # the order of the columns
        self.tables: dict[str, dict[str, dict[str, list[float | None]]]] = {SPEED: {}}

    def add(self, row: str, subject: str, value: float | None, table: str = SPEED) -> None:
        if subject not in self.subjects:
            self.subjects.append(subject)
        rows = self.tables.setdefault(table, {})
        rows.setdefault(row, {}).setdefault(subject, []).append(value)
        if table == SPEED:
            print(f"  {row}; {subject}: {cell_of([value])}", file=sys.stderr)

    def print(self) -> None:
        for title, rows in self.tables.items():
            subjects = [name for name in self.subjects if any(name in row for row in rows.values())]
            lines = [[title, *subjects]]
            lines += [[label, *(cell_of(row.get(name, [])) for name in subjects)]
                      for label, row in rows.items()]
            widths = [max(map(len, column)) for column in zip(*lines)]
            lines.insert(1, ["-" * width for width in widths])
            print()
            for label, *cells in lines:
                print("|", " | ".join([label.ljust(widths[0]), *map(str.rjust, cells, widths[1:])]),
                      "|")

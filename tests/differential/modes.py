"""All modes by their names."""
from .growing_mappings import GrowingMappings
from .no_space import NoSpace
from .one_mount import OneMount
from .runner import Mode
from .shared_log import SharedLog
from .two_mounts import TwoMounts

MODES: dict[str, type[Mode]] = {
    mode.name: mode for mode in (OneMount, TwoMounts, SharedLog, GrowingMappings, NoSpace)}

"""All modes by their names."""
from .cut_off import CutOff
from .growing_mappings import GrowingMappings
from .no_space import NoSpace
from .one_mount import OneMount
from .runner import Mode
from .shared_log import SharedLog
from .two_mounts import TwoMounts
from .watched import Watched

MODES: dict[str, type[Mode]] = {
    mode.name: mode
    for mode in (OneMount, TwoMounts, Watched, CutOff, SharedLog, GrowingMappings, NoSpace)}

// Programs that were written for an earlier release include the format of packs by this path.
#pragma once

#include "messages/packs/pack_format.h"

// The class of a data directory: what the setting `class` says, or else what its device is.
#pragma once

#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::cli {

// Each of `choices` is CLASS, for all directories, or DIR=CLASS, for those at or below DIR. `usage`
// if one is malformed, contradicts another, or fits none of the directories.
Result<void> check_class_choices(const std::vector<std::string>& choices,
                                 const std::vector<std::string>& directories);

// The class of the choice with the longest DIR that fits; empty if none fits.
std::string chosen_class(const std::vector<std::string>& choices, const std::string& directory);

// "ssd" or "hdd" for the folder of a block device in sysfs; "other" if it does not tell. A device
// that consists of others is "hdd" if one of them is.
std::string class_of_device(const std::string& folder);

// The chosen class, or that of the device. Blocks.
std::string class_of_directory(const std::vector<std::string>& choices,
                               const std::string& directory);

}  // namespace dfs::cli

// What the keeper of a mount and its workers tell each other. The keeper stays the program that
// made the mount, so all of this must stay compatible between releases.
#pragma once

#include <csignal>
#include <optional>
#include <string>

#include "actors/client/descriptor.h"
#include "messages/message.h"

namespace dfs::cli {

// A successor gets this as its first argument, and its socket to the keeper as this descriptor.
inline constexpr const char* kSuccessorFlag = "--successor";
inline constexpr int kKeeperSocket = 3;

enum class Word : uint8_t {
  // From the keeper, in this order.
  memory = 1,    // with its descriptor
  briefing = 2,  // with the connection, if there is one
  // From the worker.
  will = 3,         // for its successors; the keeper does not read it
  connection = 4,   // with /dev/fuse
  abort_file = 5,   // with the file that ends the connection
  alive = 6,        // the first one says that it serves
  ending = 7,       // the keeper must let go of the connection
  no_upgrades = 8,  // the mount hides the path of the program
};

struct Briefing {
  uint32_t keeper = 0;
  uint32_t restarts = 0;
  std::string why = {};      // the predecessor has ended
  std::string will = {};     // the last one
  std::string program = {};  // its path
  std::string stamp = {};    // of the file there that the keeper has tried last
  DFS_FIELDS(keeper, restarts, why, will, program, stamp)
};

struct Said {
  Word word{};
  std::string text;
  Descriptor descriptor;
};

// It never waits. A side that is gone needs no word.
void say(int socket, Word word, std::string_view text = {}, int descriptor = -1);
// It waits. Nothing if the other side has ended.
std::optional<Said> hear(int socket);

// Tells a file from the one that was at the path before. Empty if there is none.
std::string stamp_of(const std::string& path);

// Lets go of the terminal, the caller's pipes and the working directory.
void leave_terminal();

// The signals that end a mount. SIGHUP ends only one that lives on a terminal.
sigset_t ending_signals(bool foreground);

}  // namespace dfs::cli

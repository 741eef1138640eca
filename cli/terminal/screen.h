// The whole terminal, for a view that is drawn again and again.
#pragma once

#include <termios.h>

#include <string>
#include <vector>

#include "broker/bus.h"

namespace dfs::cli {

enum class Key { none, quit, left, right, other };

struct Pressed {
  Key key = Key::none;
  char letter = 0;  // of `other`
};

// Takes the terminal that is stdin and stdout; the destructor gives it back as it was. What was on
// it is there again then.
class Screen {
 public:
  Screen();
  ~Screen();
  Screen(const Screen&) = delete;
  Screen& operator=(const Screen&) = delete;

  size_t rows() const { return rows_; }
  // Learns the size of the window, which may have changed; true when it has.
  bool measure();
  // As many of the lines, and as much of each, as fit.
  void draw(const std::vector<std::string>& lines);
  // The next key, or none when there is none for so long.
  static Pressed wait_key(Duration longest);

 private:
  termios before_{};
  size_t rows_ = 24;
  size_t columns_ = 80;
};

}  // namespace dfs::cli

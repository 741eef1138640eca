#include "cli/terminal/screen.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>

namespace dfs::cli {

namespace {

// xterm's, which other terminals understand or ignore: the other screen, no cursor; and back.
constexpr std::string_view kEnter = "\x1b[?1049h\x1b[?25l";
constexpr std::string_view kLeave = "\x1b[?25h\x1b[?1049l";
constexpr std::string_view kHome = "\x1b[H";
constexpr std::string_view kEndLine = "\x1b[K";
constexpr std::string_view kClearBelow = "\x1b[J";

constexpr char kCtrlC = 3;
constexpr char kEscape = 27;

void write_all(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(STDOUT_FILENO, text.data(), text.size());
    if (written <= 0) return;
    text.remove_prefix(static_cast<size_t>(written));
  }
}

// What of a line fits into so many columns. Colours take none, and all of them are kept, so that
// none goes on behind its end.
std::string fitting(const std::string& line, size_t columns) {
  std::string text;
  size_t taken = 0;
  for (size_t at = 0; at < line.size();) {
    size_t end = at + 1;
    const bool is_colour = line[at] == kEscape;
    if (is_colour) {
      end = std::min(line.find('m', at), line.size() - 1) + 1;
    } else {
      while (end < line.size() && (line[end] & 0xc0) == 0x80) ++end;
      ++taken;
    }
    if (is_colour || taken <= columns) text.append(line, at, end - at);
    at = end;
  }
  return text;
}

}  // namespace

Screen::Screen() {
  (void)::tcgetattr(STDIN_FILENO, &before_);
  termios raw = before_;
  // Ctrl-C comes as a key, so that nothing ends without giving the terminal back.
  raw.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO | ISIG);
  raw.c_cc[VMIN] = 0;
  raw.c_cc[VTIME] = 0;
  (void)::tcsetattr(STDIN_FILENO, TCSANOW, &raw);
  write_all(kEnter);
  (void)measure();
}

Screen::~Screen() {
  write_all(kLeave);
  (void)::tcsetattr(STDIN_FILENO, TCSANOW, &before_);
}

bool Screen::measure() {
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0 || size.ws_col == 0) {
    return false;
  }
  const bool changed = size.ws_row != rows_ || size.ws_col != columns_;
  rows_ = size.ws_row;
  columns_ = size.ws_col;
  return changed;
}

// In one piece and over what is there, so that nothing flickers.
void Screen::draw(const std::vector<std::string>& lines) {
  std::string text(kHome);
  const size_t count = std::min(lines.size(), rows_);
  for (size_t i = 0; i < count; ++i) {
    text += fitting(lines[i], columns_);
    text += kEndLine;
    if (i + 1 < rows_) text += "\r\n";
  }
  if (count < rows_) text += kClearBelow;
  write_all(text);
}

Pressed Screen::wait_key(Duration longest) {
  pollfd in{STDIN_FILENO, POLLIN, 0};
  const auto ms = std::chrono::ceil<std::chrono::milliseconds>(longest).count();
  if (::poll(&in, 1, static_cast<int>(ms)) <= 0) return {};
  char bytes[8] = {};
  const ssize_t count = ::read(STDIN_FILENO, bytes, sizeof bytes);
  if (count <= 0) return {Key::quit};  // the terminal is gone
  if (bytes[0] == 'q' || bytes[0] == kCtrlC || (bytes[0] == kEscape && count == 1)) {
    return {Key::quit};
  }
  if (bytes[0] != kEscape) return {Key::other, bytes[0]};
  // "ESC [ C", or "ESC O C" where the terminal was told so.
  if (count >= 3 && bytes[2] == 'C') return {Key::right};
  if (count >= 3 && bytes[2] == 'D') return {Key::left};
  return {};
}

}  // namespace dfs::cli

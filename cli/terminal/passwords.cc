#include "cli/terminal/passwords.h"

#include <fcntl.h>
#include <termios.h>
#include <unistd.h>

#include <cerrno>
#include <iostream>
#include <iterator>

#include "broker/text_file.h"

namespace dfs::cli {

namespace {

constexpr char kCancel = '\x03';  // what Ctrl-C types

// The terminal of this process, which shows nothing of what is typed while this object lives.
class QuietTerminal {
 public:
  QuietTerminal() : file_(::open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY)) {
    if (file_ < 0 || ::tcgetattr(file_, &before_) != 0) return;
    termios quiet = before_;
    quiet.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    quiet.c_lflag |= ECHONL;
    // Ctrl-C is a key here, so that the terminal is given back as it was, whatever it ends.
    quiet.c_lflag &= ~static_cast<tcflag_t>(ISIG);
    quiet.c_cc[VEOL] = kCancel;
    good_ = ::tcsetattr(file_, TCSAFLUSH, &quiet) == 0;
  }
  ~QuietTerminal() {
    if (good_) (void)::tcsetattr(file_, TCSAFLUSH, &before_);
    if (file_ >= 0) (void)::close(file_);
  }
  QuietTerminal(const QuietTerminal&) = delete;
  QuietTerminal& operator=(const QuietTerminal&) = delete;

  bool good() const { return good_; }
  Result<std::string> ask(const std::string& prompt) {
    (void)!::write(file_, prompt.data(), prompt.size());
    std::string line;
    char byte = 0;
    while (true) {
      const ssize_t got = ::read(file_, &byte, 1);
      if (got < 0 && errno == EINTR) continue;
      if (got <= 0) return Error{Code::local_io, "the terminal gave no password"};
      if (byte == '\n') return line;
      if (byte == kCancel) {
        (void)!::write(file_, "\n", 1);
        return Error{Code::cancelled, "no password was given"};
      }
      line.push_back(byte);
    }
  }

 private:
  const int file_;
  termios before_{};
  bool good_ = false;
};

}  // namespace

Result<std::string> PasswordSource::next_line() {
  if (!read_) {
    read_ = true;
    auto text = file_ == "-" ? plain_text(std::string(std::istreambuf_iterator<char>(std::cin), {}))
                             : read_text_file(file_);
    if (!text) return text.error();
    rest_ = std::move(*text);
  }
  if (rest_.empty()) {
    return Error{Code::usage, "--password-file " + file_ + " has no more lines"};
  }
  const size_t end = rest_.find('\n');
  std::string line = rest_.substr(0, end);
  rest_ = end == std::string::npos ? std::string() : rest_.substr(end + 1);
  if (line.ends_with(' ')) {
    std::cerr << "the password in " << file_ << " ends with a blank, which belongs to it\n";
  }
  return line;
}

Result<std::string> PasswordSource::next(const std::string& prompt) {
  if (!file_.empty()) return next_line();
  QuietTerminal terminal;
  if (!terminal.good()) {
    return Error{Code::usage,
                 "there is no terminal to ask for the password on; give --password-file FILE, or - "
                 "for stdin"};
  }
  return terminal.ask(prompt + ": ");
}

Result<std::string> PasswordSource::next_new(const std::string& prompt) {
  auto first = next(prompt);
  if (!first || !file_.empty()) return first;
  auto second = next(prompt + ", once more");
  if (!second) return second;
  if (*first != *second) return Error{Code::usage, "the two are not the same"};
  return first;
}

}  // namespace dfs::cli

// Splits a body of the type multipart/form-data, as it comes: first the fields, then one file.
#pragma once

#include <map>
#include <string>

#include "messages/result.h"

namespace dfs::gateway::s3 {

inline constexpr size_t kFormFieldsBytesMax = 32 * 1024;  // all that stands before the file

using FormFields = std::map<std::string, std::string>;  // by name in small letters

struct FormHead {
  FormFields fields = {};
  std::string file_name = {};
};

class FormParser {
 public:
  static Result<FormParser> of_type(std::string_view content_type);

  // `bytes` is the beginning of the body: kFormFieldsBytesMax, unless the body is shorter.
  Result<FormHead> read_head(std::string_view bytes);
  // The next bytes of the body. What follows the file does not count.
  void add(std::string_view bytes);

  bool has_whole_file() const { return ended_; }
  size_t ready() const;  // bytes that surely belong to the file, and that take() has not returned
  std::string take(size_t size);

 private:
  explicit FormParser(std::string delimiter) : delimiter_(std::move(delimiter)) {}

  std::string delimiter_;
  std::string file_;
  bool ended_ = false;
};

}  // namespace dfs::gateway::s3

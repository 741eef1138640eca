#include "actors/gateway/s3/formats/form.h"

#include <algorithm>

#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kBoundaryBytesMax = 70;

Error malformed_form(const std::string& why) {
  return fault("MalformedPOSTRequest", "the form is not valid: " + why);
}

// Of a header such as: form-data; name="file"; filename="a;b"
std::string parameter_of(std::string_view header, std::string_view wanted) {
  for (std::string_view rest = cut_at(header, ';').second; !rest.empty();) {
    const auto [name, after] = cut_at(rest, '=');
    const bool quoted = after.starts_with('"');
    const auto [value, behind] = quoted ? cut_at(after.substr(1), '"') : cut_at(after, ';');
    if (lower_case(trimmed(name)) == wanted) return std::string(quoted ? value : trimmed(value));
    rest = quoted ? cut_at(behind, ';').second : behind;
  }
  return {};
}

std::string_view disposition_in(std::string_view headers) {
  while (!headers.empty()) {
    const auto [line, rest] = cut_at(headers, '\n');
    const auto [name, value] = cut_at(cut_at(line, '\r').first, ':');
    if (lower_case(name) == "content-disposition") return value;
    headers = rest;
  }
  return {};
}

}  // namespace

Result<FormParser> FormParser::of_type(std::string_view content_type) {
  const std::string boundary = parameter_of(content_type, "boundary");
  if (lower_case(trimmed(cut_at(content_type, ';').first)) != "multipart/form-data" ||
      boundary.empty() || boundary.size() > kBoundaryBytesMax) {
    return malformed_form("its type must be multipart/form-data, with a boundary");
  }
  return FormParser("\r\n--" + boundary);
}

Result<FormHead> FormParser::read_head(std::string_view bytes) {
  constexpr std::string_view kEmptyLine = "\r\n\r\n";
  const std::string all = "\r\n" + std::string(bytes);
  const std::string_view text = all;
  FormHead head;
  for (size_t at = text.find(delimiter_); at != text.npos;) {
    at += delimiter_.size();
    const size_t headers_end = text.find(kEmptyLine, at);
    if (headers_end == text.npos || text.substr(at, 2) == "--") break;
    const std::string_view disposition = disposition_in(text.substr(at, headers_end - at));
    const std::string name = lower_case(parameter_of(disposition, "name"));
    const size_t begin = headers_end + kEmptyLine.size();
    if (name == "file") {
      const std::string path = parameter_of(disposition, "filename");
      head.file_name = path.substr(path.find_last_of("/\\") + 1);
      add(text.substr(begin));
      return head;
    }
    at = text.find(delimiter_, begin);
    if (!head.fields.emplace(name, text.substr(begin, at - begin)).second) {
      return malformed_form("a field is there twice");
    }
  }
  if (bytes.size() < kFormFieldsBytesMax) return malformed_form("it has no field named file");
  return fault("MaxPostPreDataLengthExceeded", "the fields before the file have over 32 KiB");
}

void FormParser::add(std::string_view bytes) {
  if (ended_) return;
  const size_t searched = ready();
  file_ += bytes;
  const size_t end = file_.find(delimiter_, searched);
  ended_ = end != file_.npos;
  if (ended_) file_.resize(end);
}

size_t FormParser::ready() const {
  return file_.size() - (ended_ ? 0 : std::min(file_.size(), delimiter_.size() - 1));
}

std::string FormParser::take(size_t size) {
  std::string bytes = file_.substr(0, std::min(size, ready()));
  file_.erase(0, bytes.size());
  return bytes;
}

}  // namespace dfs::gateway::s3

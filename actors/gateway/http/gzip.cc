#include "actors/gateway/http/gzip.h"

#include <isa-l/igzip_lib.h>

#include <memory>
#include <vector>

#include "actors/gateway/http/text.h"

namespace dfs::gateway {

bool accepts_gzip(const HttpRequest& request) {
  const std::string codings = lower_case(request.header("accept-encoding"));
  bool any = false;
  for (const std::string_view item : items_of(codings, ',')) {
    const auto [coding, weight] = cut_at(item, ';');
    const bool refused = !weight.empty() && weight.find_first_of("123456789") == weight.npos;
    if (is_among(trimmed(coding), "gzip x-gzip")) return !refused;
    if (trimmed(coding) == "*") any = !refused;
  }
  return any;
}

std::string gzipped(std::string_view bytes) {
  const auto stream = std::make_unique<isal_zstream>();
  std::vector<uint8_t> tables(ISAL_DEF_LVL3_DEFAULT);
  std::string out(bytes.size() + bytes.size() / 8 + 1024, '\0');  // more than stored blocks need
  isal_deflate_stateless_init(stream.get());
  stream->level = 3;
  stream->level_buf = tables.data();
  stream->level_buf_size = static_cast<uint32_t>(tables.size());
  stream->gzip_flag = IGZIP_GZIP;
  stream->end_of_stream = 1;
  stream->next_in = reinterpret_cast<uint8_t*>(const_cast<char*>(bytes.data()));
  stream->avail_in = static_cast<uint32_t>(bytes.size());
  stream->next_out = reinterpret_cast<uint8_t*>(out.data());
  stream->avail_out = static_cast<uint32_t>(out.size());
  const int outcome = isal_deflate_stateless(stream.get());
  DFS_ASSERT(outcome == COMP_OK);
  out.resize(stream->total_out);
  return out;
}

}  // namespace dfs::gateway

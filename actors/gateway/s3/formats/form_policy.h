// The signed part of a POST form. It says what the other fields may be.
#pragma once

#include "actors/gateway/s3/formats/form.h"

namespace dfs::gateway::s3 {

struct FileSizes {
  uint64_t least = 0;
  uint64_t most = UINT64_MAX;
};

// `fields` must have the bucket too. The policy must name each field that is not a part of the
// signature. Returns the sizes that it allows.
Result<FileSizes> check_form_policy(std::string_view json, const FormFields& fields,
                                    int64_t now_ms);

}  // namespace dfs::gateway::s3

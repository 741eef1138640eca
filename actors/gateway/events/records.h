// Events as JSON, in the format of Amazon.
#pragma once

#include <string>

#include "messages/doors/key_events.h"

namespace dfs::gateway {

// The body for a webhook. Beside Records, it has the fields EventName and Key of MinIO.
std::string webhook_json(const KeyEvent& event);
// A line for a listener. As with MinIO, the name begins with "s3:", and the key is not encoded.
std::string listener_json(const KeyEvent& event);

}  // namespace dfs::gateway

// SPDX-License-Identifier: Apache-2.0
/// \file Reads a request in JSON as etcd's gateway does: it ignores fields that it does not know,
/// and refuses values that it does not know.
#pragma once

#include <absl/status/status.h>
#include <google/protobuf/message.h>

#include <string>

namespace atomix::server::etcd {

/// Errors: invalid_argument – what is wrong.
[[nodiscard]] absl::Status parse_json_request(
    const std::string& text, google::protobuf::Message& into);

}  // namespace atomix::server::etcd

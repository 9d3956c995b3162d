// SPDX-License-Identifier: Apache-2.0
/// \file The text by which operators recognize the client of a session.
#pragma once

#include "raft/base/ids.hpp"

#include <cstddef>
#include <string>

namespace atomix {

/// The maximum length of a label.
inline constexpr std::size_t label_bytes_max = 200;

/// "program@host:pid" of this process: the default of `client_options::label`.
[[nodiscard]] std::string default_label();

/// A session that holds or leads a resource, or waits at it.
struct labelled_session {
  session_id session;  ///< none for a group member that is away
  std::string member;  ///< its id in a group; empty for other types
  std::string label;   ///< empty if its client has not reached the present leader, or has sent none
};

}  // namespace atomix

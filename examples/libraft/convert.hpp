// SPDX-License-Identifier: Apache-2.0
// Converts between libraft's structs and wire.proto. `to_raft` allocates with `raft_malloc`, and
// the library frees the result.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "libraft.hpp"
#include "wire.pb.h"

namespace libraft_example {

using entry_list = google::protobuf::RepeatedPtrField<wire::Entry>;

std::string to_wire(const raft_buffer& buffer);
entry_list to_wire(std::span<const raft_entry> entries);
wire::Snapshot to_wire(const raft_snapshot& snapshot);
wire::Message to_wire(const raft_message& message);

raft_buffer to_raft(std::string_view bytes);
raft_entry* to_raft(const entry_list& entries);  // null if there are none
raft_snapshot* to_raft(const wire::Snapshot& snapshot);
// The result points to the sender's address in `message`. Its type is 0 unless a server sent it.
raft_message to_raft(const wire::Message& message);

// A copy that the library may free.
template <class T>
T* raft_copy(const T& plain) {
  return new (raft_malloc(sizeof(T))) T{plain};
}

}  // namespace libraft_example

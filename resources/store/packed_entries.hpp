// SPDX-License-Identifier: Apache-2.0
/// \file Entries as the bytes of a `RangeResult` that has only `kvs`. A long list takes this form
/// on its way, because a message for each entry would cost five allocations at each stop.
#pragma once

#include "resources/store/store.pb.h"

#include <absl/functional/function_ref.h>

#include <string>
#include <string_view>

namespace atomix::resources::store {

void pack_entry(const proto::Entry& entry, std::string& packed);
/// Calls `use` for each entry, which it may move from. Returns false if the bytes are malformed.
[[nodiscard]] bool unpack_entries(
    std::string_view packed, absl::FunctionRef<void(proto::Entry&)> use);
/// Returns the key of the last entry; empty if there is none, or if the bytes are malformed.
[[nodiscard]] std::string last_key_in(std::string_view packed);

}  // namespace atomix::resources::store

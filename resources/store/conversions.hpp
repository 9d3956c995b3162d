// SPDX-License-Identifier: Apache-2.0
/// \file Converts the messages of a store to the types of its handle. Keys and values are moved.
#pragma once

#include "resources/store/store.pb.h"
#include "resources/store/store_entry.hpp"

namespace atomix::resources::store {

[[nodiscard]] inline store_entry<> take_entry(proto::Entry& from) {
  return {
      std::move(*from.mutable_key()),
      std::move(*from.mutable_value()),
      from.create_revision(),
      from.mod_revision(),
      from.version(),
      from.lease()};
}

[[nodiscard]] inline std::vector<store_entry<>> take_entries(proto::RangeResult& from) {
  std::vector<store_entry<>> all;
  all.reserve(static_cast<std::size_t>(from.kvs_size()));
  for (proto::Entry& each : *from.mutable_kvs())
    all.push_back(take_entry(each));
  return all;
}

[[nodiscard]] inline store_event<> take_event(proto::Event& from) {
  store_event<> event{
      from.kv().key(), from.kv().mod_revision(), from.type() == proto::Event::DELETE};
  if (!event.is_removal) event.entry = take_entry(*from.mutable_kv());
  if (from.has_prev_kv()) event.previous = take_entry(*from.mutable_prev_kv());
  return event;
}

}  // namespace atomix::resources::store

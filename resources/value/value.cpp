// SPDX-License-Identifier: Apache-2.0
#include "resources/value/value.hpp"

#include "resources/handle/listen_operations.hpp"
#include "resources/handle/reply.hpp"
#include "resources/value/machine.hpp"

namespace atomix {
namespace {

namespace value_proto = resources::value::proto;
using value_machine = resources::value::machine;
using resources::negative_ttl;

std::optional<std::string> value_of(const value_proto::Current& reply) {
  return reply.has_value() ? std::optional{reply.value()} : std::nullopt;
}

std::uint64_t ttl_in_ms(time_to_live ttl) {
  return static_cast<std::uint64_t>(ttl.count());
}

}  // namespace

future<versioned<std::string>> value_base::read(freshness level) const {
  using found = versioned<std::string>;
  return query<value_machine>(
      value_proto::Get{},
      level,
      resources::reading<value_proto::Current>([](const value_proto::Current& reply) {
        return found{value_of(reply), index_t{reply.version()}};
      }));
}

future<void> value_base::set_bytes(bytes value, time_to_live ttl) const {
  if (ttl.count() < 0) return ready_future<void>(negative_ttl());
  value_proto::Set op;
  if (value) op.set_value(*std::move(value));
  op.set_ttl_ms(ttl_in_ms(ttl));
  return command<value_machine>(op, resources::no_reply);
}

future<value_base::bytes> value_base::get_and_set_bytes(bytes value, time_to_live ttl) const {
  if (ttl.count() < 0) return ready_future<bytes>(negative_ttl());
  value_proto::GetAndSet op;
  if (value) op.set_value(*std::move(value));
  op.set_ttl_ms(ttl_in_ms(ttl));
  return command<value_machine>(op, resources::reading<value_proto::Current>(value_of));
}

future<bool> value_base::compare_and_set_bytes(bytes expect, bytes update, time_to_live ttl) const {
  if (ttl.count() < 0) return ready_future<bool>(negative_ttl());
  value_proto::CompareAndSet op;
  if (expect) op.set_expect(*std::move(expect));
  if (update) op.set_update(*std::move(update));
  op.set_ttl_ms(ttl_in_ms(ttl));
  return command<value_machine>(op, resources::reading(&value_proto::Swapped::swapped));
}

subscription value_base::on_change_bytes(
    std::function<void(value_change<std::string>)> listener) const {
  const auto on_event = [listener = std::move(listener)](index_t index, std::string_view event) {
    value_change<std::string> change{index, {}, {}, {}};
    if (const auto e = resources::decode_as<value_machine::events, value_proto::Changed>(event)) {
      if (e->has_old_value()) change.old_value = e->old_value();
      if (e->has_new_value()) change.new_value = e->new_value();
    } else {
      change.status = absl::InternalError("The event could not be read.");
    }
    listener(std::move(change));
  };
  return subscribe(
      resources::listen_operations_of<value_machine::commands>(
          value_proto::Listen{}, value_proto::Unlisten{}),
      on_event);
}

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
#include "resources/counter/counter.hpp"

#include "resources/counter/machine.hpp"
#include "resources/handle/listen_operations.hpp"
#include "resources/handle/reply.hpp"

namespace atomix {
namespace {

namespace counter_proto = resources::counter::proto;
using counter_machine = resources::counter::machine;
using resources::reading;

counter_proto::Set set_to(std::int64_t value) {
  counter_proto::Set op;
  op.set_value(value);
  return op;
}

counter_proto::Add addition(std::int64_t delta) {
  counter_proto::Add op;
  op.set_delta(delta);
  return op;
}

}  // namespace

future<std::int64_t> counter::get(freshness level) const {
  return query<counter_machine>(
      counter_proto::Get{}, level, reading(&counter_proto::Current::value));
}

future<void> counter::set(std::int64_t to) const {
  return command<counter_machine>(set_to(to), resources::no_reply);
}

future<std::int64_t> counter::get_and_set(std::int64_t to) const {
  return command<counter_machine>(set_to(to), reading(&counter_proto::Moved::before));
}

future<bool> counter::compare_and_set(std::int64_t expect, std::int64_t update) const {
  counter_proto::CompareAndSet op;
  op.set_expect(expect);
  op.set_update(update);
  return command<counter_machine>(op, reading(&counter_proto::Swapped::swapped));
}

future<std::int64_t> counter::add_and_get(std::int64_t delta) const {
  return command<counter_machine>(addition(delta), reading(&counter_proto::Moved::after));
}

future<std::int64_t> counter::get_and_add(std::int64_t delta) const {
  return command<counter_machine>(addition(delta), reading(&counter_proto::Moved::before));
}

subscription counter::on_change(std::function<void(const counter_change&)> listener) const {
  const auto on_event = [listener = std::move(listener)](index_t index, std::string_view event) {
    if (const auto e = resources::decode_as<counter_machine::events, counter_proto::Changed>(event))
      listener({index, e->old_value(), e->new_value()});
  };
  return subscribe(
      resources::listen_operations_of<counter_machine::commands>(
          counter_proto::Listen{}, counter_proto::Unlisten{}),
      on_event);
}

}  // namespace atomix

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

template <class Message>
std::string counter_command(const Message& message) {
  return resources::encode_op<counter_machine::commands>(message);
}

std::string set_to(std::int64_t value) {
  counter_proto::Set op;
  op.set_value(value);
  return counter_command(op);
}

std::string add_command(std::int64_t delta) {
  counter_proto::Add op;
  op.set_delta(delta);
  return counter_command(op);
}

std::int64_t value_before(const counter_proto::Moved& reply) {
  return reply.before();
}
std::int64_t value_after(const counter_proto::Moved& reply) {
  return reply.after();
}

}  // namespace

future<std::int64_t> counter::get(freshness level) const {
  return query<std::int64_t>(
      resources::encode_op<counter_machine::queries>(counter_proto::Get{}),
      level,
      reading<std::int64_t, counter_proto::Current>(
          [](const auto& reply) { return reply.value(); }));
}

future<void> counter::set(std::int64_t to) const {
  return command<void>(set_to(to), resources::no_reply);
}

future<std::int64_t> counter::get_and_set(std::int64_t to) const {
  return command<std::int64_t>(
      set_to(to), reading<std::int64_t, counter_proto::Moved>(value_before));
}

future<bool> counter::compare_and_set(std::int64_t expect, std::int64_t update) const {
  counter_proto::CompareAndSet op;
  op.set_expect(expect);
  op.set_update(update);
  return command<bool>(
      counter_command(op),
      reading<bool, counter_proto::Swapped>([](const auto& reply) { return reply.swapped(); }));
}

future<std::int64_t> counter::add_and_get(std::int64_t delta) const {
  return command<std::int64_t>(
      add_command(delta), reading<std::int64_t, counter_proto::Moved>(value_after));
}

future<std::int64_t> counter::get_and_add(std::int64_t delta) const {
  return command<std::int64_t>(
      add_command(delta), reading<std::int64_t, counter_proto::Moved>(value_before));
}

subscription counter::on_change(std::function<void(const counter_change&)> listener) const {
  const auto hear = [listener = std::move(listener)](index_t index, std::string_view event) {
    if (const auto e = resources::decode_as<counter_machine::events, counter_proto::Changed>(event))
      listener({index, e->old_value(), e->new_value()});
  };
  return subscribe(
      resources::listen_operations_of<counter_machine::commands>(
          counter_proto::Listen{}, counter_proto::Unlisten{}),
      hear);
}

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/edn_values.hpp"
#include "sim/resources/machine_operations.hpp"
#include "sim/resources/resource_type.hpp"

#include "resources/counter/machine.hpp"

namespace atomix::sim {
namespace {

namespace counter_proto = resources::counter::proto;
using counter_machine = resources::counter::machine;

class counter_specification final : public specification_of<counter_machine> {
 public:
  specified_answer command(session_id from, std::string_view operation) override {
    return carry_out<counter_machine::commands>(
        operation, [&](const auto& m) { return apply(from, m); });
  }
  void end_sessions(const std::set<session_id>& sessions) override { listening_.end(sessions); }
  void remove() override {
    if (number_ != 0) write(0);
  }
  [[nodiscard]] bool is_undo(std::string_view operation) const override {
    return is_one_of<counter_machine::commands, counter_proto::Unlisten>(operation);
  }
  [[nodiscard]] specified_answer query(std::string_view operation) const override {
    return carry_out<counter_machine::queries>(operation, [&](const counter_proto::Get&) {
      counter_proto::Current reply;
      reply.set_value(number_);
      return with(reply);
    });
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return {resources::encode_op<counter_machine::queries>(counter_proto::Get{})};
  }

  [[nodiscard]] described_call describe_call(
      bool is_query, std::string_view operation) const override {
    return speak_as_model<counter_machine>(
        is_query, operation, [](described_call& said, const auto& m) { describe(said, m); });
  }
  [[nodiscard]] described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const override {
    const std::string f = describe_call(is_query, operation).f;
    if (f == "read")
      return {call_outcome::ok, std::to_string(parsed<counter_proto::Current>(answer).value())};
    if (f == "add-and-get")
      return {call_outcome::ok, std::to_string(parsed<counter_proto::Moved>(answer).after())};
    if (f == "compare-and-set")
      return {done_if(parsed<counter_proto::Swapped>(answer).swapped()), {}};
    return {};
  }

 private:
  // In the words of the model `counter`.
  static void describe(described_call& said, const counter_proto::Add& m) {
    said = {{}, "counter", "add-and-get", std::to_string(m.delta())};
  }
  static void describe(described_call& said, const counter_proto::Get&) {
    said = {{}, "counter", "read", {}};
  }
  static void describe(described_call&, const google::protobuf::Message&) {}

  specified_answer apply(session_id, const counter_proto::Set& m) { return move_to(m.value()); }
  specified_answer apply(session_id, const counter_proto::Add& m) {
    std::int64_t sum = 0;
    static_cast<void>(__builtin_add_overflow(number_, m.delta(), &sum));  // wraps around
    return move_to(sum);
  }
  specified_answer apply(session_id, const counter_proto::CompareAndSet& m) {
    counter_proto::Swapped reply;
    if (number_ == m.expect()) {
      write(m.update());
      reply.set_swapped(true);
    }
    return with(reply);
  }
  specified_answer apply(session_id from, const counter_proto::Listen& m) {
    return listening_.join(from, m.listener());
  }
  specified_answer apply(session_id from, const counter_proto::Unlisten& m) {
    return listening_.leave(from, m.listener());
  }

  specified_answer move_to(std::int64_t to) {
    counter_proto::Moved reply;
    reply.set_before(number_);
    reply.set_after(to);
    write(to);
    return with(reply);
  }
  void write(std::int64_t to) {
    counter_proto::Changed event;
    event.set_old_value(number_);
    event.set_new_value(to);
    tell_all(listening_, resources::encode_op<counter_machine::events>(event));
    number_ = to;
  }

  std::int64_t number_ = 0;
  listener_set listening_;
};

}  // namespace

std::unique_ptr<specification> specify_counter() {
  return std::make_unique<counter_specification>();
}

}  // namespace atomix::sim

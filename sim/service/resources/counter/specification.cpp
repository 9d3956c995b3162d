// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/edn_values.hpp"
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/counter/machine.hpp"

#include <limits>

namespace atomix::sim {
namespace {

namespace counter_proto = resources::counter::proto;
using counter_machine = resources::counter::machine;

class counter_specification final : public specification_with_listeners<
                                        counter_specification,
                                        counter_machine,
                                        counter_proto::Listen,
                                        counter_proto::Unlisten,
                                        checker_model::well_known> {
 public:
  void remove() override {
    if (number_ != 0) write(0);
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(counter_proto::Get{});
  }

  [[nodiscard]] described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const override {
    const std::string f = describe_call(is_query, operation).f;
    if (f == "read")
      return {checker::certainty::ok, parsed<counter_proto::Current>(answer).value()};
    if (f == "add-and-get")
      return {checker::certainty::ok, parsed<counter_proto::Moved>(answer).after()};
    if (f == "compare-and-set")
      return {done_if(parsed<counter_proto::Swapped>(answer).swapped()), {}};
    return {};
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<counter_proto::Unlisten>;

  // These describe calls in the terms of the checker's model `counter`.
  static void describe(described_call& said, const counter_proto::Add& m) {
    said = {{}, "counter", "add-and-get", m.delta()};
  }
  static void describe(described_call& said, const counter_proto::Get&) {
    said = {{}, "counter", "read", {}};
  }
  static void describe(described_call&, const google::protobuf::Message&) {}

  specified_answer apply(session_id, const counter_proto::Set& m) { return move_to(m.value()); }
  specified_answer apply(session_id, const counter_proto::Add& m) {
    using limits = std::numeric_limits<std::int64_t>;
    const bool fits =
        m.delta() < 0 ? number_ >= limits::min() - m.delta() : number_ <= limits::max() - m.delta();
    if (!fits && version() >= 1) return refused(absl::StatusCode::kOutOfRange);
    return move_to(
        static_cast<std::int64_t>(
            static_cast<std::uint64_t>(number_) + static_cast<std::uint64_t>(m.delta())));
  }
  specified_answer apply(session_id, const counter_proto::CompareAndSet& m) {
    counter_proto::Swapped reply;
    if (number_ == m.expect()) {
      write(m.update());
      reply.set_swapped(true);
    }
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const counter_proto::Get&) const {
    counter_proto::Current reply;
    reply.set_value(number_);
    return with(reply);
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
    tell_listeners(event);
    number_ = to;
  }

  std::int64_t number_ = 0;
};

}  // namespace

std::unique_ptr<specification> specify_counter() {
  return std::make_unique<counter_specification>();
}

}  // namespace atomix::sim

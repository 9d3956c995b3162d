// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/edn_values.hpp"
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/value/machine.hpp"

namespace atomix::sim {
namespace {

namespace value_proto = resources::value::proto;
using value_machine = resources::value::machine;
using held_value = std::optional<std::string>;

class value_specification final : public specification_with_listeners<
                                      value_specification,
                                      value_machine,
                                      value_proto::Listen,
                                      value_proto::Unlisten,
                                      checker_model::well_known> {
 public:
  void remove() override { become(std::nullopt); }
  [[nodiscard]] std::optional<log_time> next_deadline() const override { return ends_; }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(value_proto::Get{});
  }

  [[nodiscard]] described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const override {
    const std::string f = describe_call(is_query, operation).f;
    if (f == "read")
      return {checker::certainty::ok, edn_value(parsed<value_proto::Current>(answer))};
    if (f == "cas") return {done_if(parsed<value_proto::Swapped>(answer).swapped()), {}};
    return {};
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<value_proto::Unlisten>;

  // Returns the checker's model for a write. `cas-register` does not cover values that expire.
  static std::string model_of(std::uint64_t ttl_ms) { return ttl_ms == 0 ? "cas-register" : ""; }
  static void describe(described_call& said, const value_proto::Set& m) {
    said = {{}, model_of(m.ttl_ms()), "write", edn_value(m)};
  }
  static void describe(described_call& said, const value_proto::CompareAndSet& m) {
    const auto expect = m.has_expect() ? edn_of_bytes(m.expect()) : checker::value{};
    const auto update = m.has_update() ? edn_of_bytes(m.update()) : checker::value{};
    said = {{}, model_of(m.ttl_ms()), "cas", checker::value::of({expect, update})};
  }
  static void describe(described_call& said, const value_proto::Get&) {
    said = {{}, "cas-register", "read", {}};
  }
  static void describe(described_call&, const google::protobuf::Message&) {}

  template <class Write>
  static held_value written_by(const Write& m) {
    return m.has_value() ? held_value{m.value()} : std::nullopt;
  }

  specified_answer apply(session_id, const value_proto::Set& m) {
    write(written_by(m), m.ttl_ms());
    return {};
  }
  specified_answer apply(session_id, const value_proto::GetAndSet& m) {
    specified_answer before = with(current());
    write(written_by(m), m.ttl_ms());
    return before;
  }
  specified_answer apply(session_id, const value_proto::CompareAndSet& m) {
    const held_value expect = m.has_expect() ? held_value{m.expect()} : std::nullopt;
    value_proto::Swapped reply;
    reply.set_swapped(value_ == expect);
    if (reply.swapped()) write(m.has_update() ? held_value{m.update()} : std::nullopt, m.ttl_ms());
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const value_proto::Get&) const { return with(current()); }

  void expire() override {
    if (ends_ && *ends_ <= now()) become(std::nullopt);
  }
  void write(held_value to, std::uint64_t ttl_ms) {
    become(std::move(to));
    if (value_ && ttl_ms != 0) ends_ = later(now(), ttl_ms);
  }
  void become(held_value to) {
    ends_.reset();
    if (!value_ && !to) return;
    value_proto::Changed event;
    if (value_) event.set_old_value(*value_);
    if (to) event.set_new_value(*to);
    tell_listeners(event);
    value_ = std::move(to);
    version_ = index();
  }
  [[nodiscard]] value_proto::Current current() const {
    value_proto::Current reply;
    if (value_) reply.set_value(*value_);
    reply.set_version(version_.value());
    return reply;
  }

  held_value value_;
  index_t version_;
  std::optional<log_time> ends_;
};

}  // namespace

std::unique_ptr<specification> specify_value() {
  return std::make_unique<value_specification>();
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/bus/machine.hpp"

#include "raft/base/utf8.hpp"

#include <vector>

namespace atomix::sim {
namespace {

namespace bus_proto = resources::bus::proto;
using bus_machine = resources::bus::machine;

// Has no checker model: consumers end with their sessions, which a history does not record.
class bus_specification final : public specification_with_listeners<
                                    bus_specification,
                                    bus_machine,
                                    bus_proto::Listen,
                                    bus_proto::Unlisten,
                                    checker_model::none> {
 public:
  void end_sessions(const std::set<session_id>& sessions) override {
    specification_with_listeners::end_sessions(sessions);
    erase([&](const consumer& each) {
      return sessions.contains(each.session) || is_revoked(each.session);
    });
  }
  void remove() override {
    if (!consumers_.empty()) say_change();
    for (const consumer& each : consumers_)
      dismiss(each.session, each.listener);
    for (const auto& [session, listener] : listeners())
      dismiss(session, listener);
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(bus_proto::GetConsumers{});
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<bus_proto::StopConsuming, bus_proto::Unlisten>;

  struct consumer {
    session_id session;
    std::uint64_t listener = 0;
    bus_proto::Consumer shown;
  };

  specified_answer apply(session_id from, const bus_proto::Consume& m) {
    const bool is_text = is_utf8(m.topic()) && is_utf8(m.address());
    const bool is_short = m.topic().size() <= bus_machine::topic_bytes_max
                          && m.address().size() <= bus_machine::address_bytes_max;
    if (!is_text || !is_short) return refused(absl::StatusCode::kInvalidArgument);
    if (m.address().empty()) return refused(absl::StatusCode::kFailedPrecondition);
    for (const consumer& each : consumers_)
      if (each.session == from && each.listener == m.listener()) return {};
    consumers_.push_back({from, m.listener(), {}});
    consumers_.back().shown.set_number(index().value());
    consumers_.back().shown.set_topic(m.topic());
    consumers_.back().shown.set_address(m.address());
    say_change();
    return {};
  }
  specified_answer apply(session_id from, const bus_proto::StopConsuming& m) {
    erase([&](const consumer& each) {
      return each.session == from && each.listener == m.listener();
    });
    return {};
  }
  [[nodiscard]] specified_answer ask(const bus_proto::GetConsumers& m) const {
    bus_proto::Consumers reply;
    // A consumer only asks whether the rules allow this sender.
    if (!m.sender().empty()) return with(reply);
    for (const consumer& each : consumers_)
      *reply.add_consumers() = each.shown;
    return with(reply);
  }

  template <class Which>
  void erase(const Which& which) {
    if (std::erase_if(consumers_, which) != 0) say_change();
  }
  void dismiss(session_id session, std::uint64_t listener) {
    bus_proto::Dismissed event;
    event.set_listener(listener);
    tell(session, event);
  }
  void say_change() { tell_listeners(bus_proto::Changed{}); }

  std::vector<consumer> consumers_;
};

}  // namespace

std::unique_ptr<specification> specify_bus() {
  return std::make_unique<bus_specification>();
}

}  // namespace atomix::sim

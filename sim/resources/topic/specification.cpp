// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/machine_operations.hpp"
#include "sim/resources/resource_type.hpp"

#include "resources/topic/machine.hpp"

namespace atomix::sim {
namespace {

namespace topic_proto = resources::topic::proto;
using topic_machine = resources::topic::machine;

// Without a model: answers count subscribers, which are not in a history.
class topic_specification final : public specification_of<topic_machine, false> {
 public:
  specified_answer command(session_id from, std::string_view operation) override {
    return carry_out<topic_machine::commands>(
        operation, [&](const auto& m) { return apply(from, m); });
  }
  void end_sessions(const std::set<session_id>& sessions) override { listening_.end(sessions); }
  void remove() override {}
  [[nodiscard]] bool is_undo(std::string_view operation) const override {
    return is_one_of<topic_machine::commands, topic_proto::Unlisten>(operation);
  }
  [[nodiscard]] specified_answer query(std::string_view operation) const override {
    return carry_out<topic_machine::queries>(
        operation, [&](const topic_proto::GetSubscribers&) { return subscribers(); });
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return {resources::encode_op<topic_machine::queries>(topic_proto::GetSubscribers{})};
  }

 private:
  specified_answer apply(session_id, const topic_proto::Publish& m) {
    topic_proto::Message event;
    event.set_content(m.content());
    tell_all(listening_, resources::encode_op<topic_machine::events>(event));
    return subscribers();
  }
  specified_answer apply(session_id from, const topic_proto::Listen& m) {
    return listening_.join(from, m.listener());
  }
  specified_answer apply(session_id from, const topic_proto::Unlisten& m) {
    return listening_.leave(from, m.listener());
  }
  [[nodiscard]] specified_answer subscribers() const {
    topic_proto::Subscribers reply;
    reply.set_sessions(listening_.sessions().size());
    return with(reply);
  }

  listener_set listening_;
};

}  // namespace

std::unique_ptr<specification> specify_topic() {
  return std::make_unique<topic_specification>();
}

}  // namespace atomix::sim

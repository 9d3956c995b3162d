// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/topic/machine.hpp"

namespace atomix::sim {
namespace {

namespace topic_proto = resources::topic::proto;
using topic_machine = resources::topic::machine;

// Has no checker model, because answers count subscribers, which a history does not record.
class topic_specification final : public specification_with_listeners<
                                      topic_specification,
                                      topic_machine,
                                      topic_proto::Listen,
                                      topic_proto::Unlisten,
                                      checker_model::none> {
 public:
  void remove() override {}
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(topic_proto::GetSubscribers{});
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<topic_proto::Unlisten>;
  using undo_since_1 = resources::op_list<topic_proto::Prune>;

  specified_answer apply(session_id, const topic_proto::Publish& m) {
    make_temporary_if(m.temporary());
    topic_proto::Message event;
    event.set_content(m.content());
    tell_listeners(event);
    return ask({});
  }
  specified_answer apply(session_id, const topic_proto::Prune&) {
    return prune<topic_proto::Answer>();
  }
  [[nodiscard]] bool holds_nothing() const override { return listeners().empty(); }
  [[nodiscard]] specified_answer ask(const topic_proto::GetSubscribers&) const {
    topic_proto::Subscribers reply;
    reply.set_sessions(listening_sessions().size());
    return with(reply);
  }
};

}  // namespace

std::unique_ptr<specification> specify_topic() {
  return std::make_unique<topic_specification>();
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "resources/topic/topic_base.hpp"

#include "resources/handle/listen_operations.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/topic/machine.hpp"

#include <utility>

namespace atomix {
namespace {

namespace topic_proto = resources::topic::proto;
using topic_machine = resources::topic::machine;
using resources::reading;

}  // namespace

topic_base::topic_base(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(resources::session_for_name(session, name), name, type_name) {}

future<std::uint64_t> topic_base::subscribers(freshness level) const {
  return query<topic_machine>(
      topic_proto::GetSubscribers{}, level, reading(&topic_proto::Subscribers::sessions));
}

future<bool> topic_base::prune() const {
  return command<topic_machine>(topic_proto::Prune{}, resources::yes_or_no<topic_proto::Answer>);
}

future<std::uint64_t> topic_base::publish_bytes(std::string content) const {
  topic_proto::Publish op;
  op.set_content(std::move(content));
  op.set_temporary(is_temporary());
  return command<topic_machine>(op, reading(&topic_proto::Subscribers::sessions));
}

future<std::uint64_t> topic_base::publish_and_wait_bytes(std::string content) const {
  return chain<std::uint64_t>(
      publish_bytes(std::move(content)), [here = *this](std::uint64_t sent_to) {
        return transform<std::uint64_t>(
            here.events_handled(),
            [sent_to](const absl::Status& all) -> absl::StatusOr<std::uint64_t> {
              if (!all.ok()) return unknown_outcome(all);
              return sent_to;
            });
      });
}

subscription topic_base::listen(std::function<void(index_t, const std::string&)> listener) const {
  topic_proto::Listen op;
  op.set_temporary(is_temporary());
  return subscribe(
      resources::listen_operations_of<topic_machine::commands>(
          std::move(op), topic_proto::Unlisten{}),
      [listener = std::move(listener)](index_t index, std::string_view event) {
        const auto message =
            resources::decode_as<topic_machine::events, topic_proto::Message>(event);
        if (message) listener(index, message->content());
      });
}

}  // namespace atomix

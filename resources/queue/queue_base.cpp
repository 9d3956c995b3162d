// SPDX-License-Identifier: Apache-2.0
#include "resources/queue/queue_base.hpp"

#include "resources/handle/listen_operations.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/handle/waiting/timed_wait.hpp"
#include "resources/queue/machine.hpp"
#include "resources/queue/takes.hpp"

#include <utility>

namespace atomix {
namespace {

namespace queue_proto = resources::queue::proto;
using queue_machine = resources::queue::machine;
using resources::decode_as;
using resources::encode_op;
using resources::reading;
using resources::queue::element_return;
using optional_bytes = std::optional<std::string>;

constexpr auto value_in = [](const queue_proto::Found& reply) {
  return reply.has_value() ? optional_bytes{reply.value()} : std::nullopt;
};

std::optional<queue_event<std::string>> queue_event_of(index_t index, std::string_view event) {
  using change = queue_event<std::string>;
  if (const auto e = decode_as<queue_machine::events, queue_proto::Added>(event))
    return change{queue_change::added, index, e->value(), {}};
  if (const auto e = decode_as<queue_machine::events, queue_proto::Removed>(event))
    return change{queue_change::removed, index, e->value(), {}};
  if (decode_as<queue_machine::events, queue_proto::Cleared>(event))
    return change{queue_change::cleared, index, {}, {}};
  return std::nullopt;  // this event only ends a request
}

}  // namespace

queue_base::queue_base(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(resources::session_for_name(session, name), name, type_name),
      waiting_(resources::shared_observer<resources::queue::takes>(session, {name, type()})) {}

future<std::uint64_t> queue_base::size(freshness level) const {
  return query<queue_machine>(queue_proto::GetSize{}, level, reading(&queue_proto::Size::elements));
}

future<void> queue_base::clear() const {
  return command<queue_machine>(queue_proto::Clear{}, resources::no_reply);
}

future<queue_config> queue_base::configure(const queue_config& wanted) const {
  if (wanted.elements_max == 0 || wanted.elements_max > resources::backlog_items_max) {
    return ready_future<queue_config>(absl::InvalidArgumentError(
        "A queue holds between 1 and " + std::to_string(resources::backlog_items_max)
        + " elements."));
  }
  queue_proto::Configure op;
  op.set_elements_max(wanted.elements_max);
  const auto config_in = [](const auto& reply) {
    return queue_config{reply.elements_max()};
  };
  return command<queue_machine>(op, reading<queue_proto::Configuration>(config_in));
}

future<void> queue_base::offer_bytes(std::string element) const {
  queue_proto::Offer op;
  op.set_value(std::move(element));
  return command<queue_machine>(op, resources::no_reply);
}

queue_base::removal queue_base::begin_poll() const {
  const auto back = std::make_shared<element_return>(unfenced_session(), name());
  const auto fenced_by = session() == unfenced_session() ? nullptr : session();
  return removal_with(waiting_->poll(unfenced_session(), fenced_by, back), back);
}

queue_base::removal queue_base::removal_with(
    const future<bytes>& element, const std::shared_ptr<element_return>& back) {
  return {
      element,
      std::bind_front(&element_return::after_error, back),
      std::bind_front(&element_return::settle, back)};
}

queue_base::removal queue_base::begin_take(std::optional<std::chrono::milliseconds> timeout) const {
  if (timeout && timeout->count() < 0) {
    const absl::Status why = absl::InvalidArgumentError("The time to wait must not be negative.");
    return {ready_future<optional_bytes>(why), nullptr};
  }
  queue_proto::Take op;
  op.set_wait_forever(!timeout);
  if (timeout) op.set_wait_ms(static_cast<std::uint64_t>(timeout->count()));
  op.set_accepts(true);
  const auto back = std::make_shared<element_return>(unfenced_session(), name());
  const future<bytes> taken =
      waiting_->ask(unfenced_session(), encode_op<queue_machine::commands>(op), back);
  return removal_with(resources::limit_wait(unfenced_session(), timeout, taken), back);
}

future<optional_bytes> queue_base::peek_bytes(freshness level) const {
  return query<queue_machine>(
      queue_proto::GetFirst{}, level, reading<queue_proto::Found>(value_in));
}

future<bool> queue_base::remove_bytes(std::string element) const {
  queue_proto::Remove op;
  op.set_value(std::move(element));
  return command<queue_machine>(op, resources::yes_or_no<queue_proto::Answer>);
}

future<bool> queue_base::contains_bytes(std::string element, freshness level) const {
  queue_proto::Contains op;
  op.set_value(std::move(element));
  return query<queue_machine>(op, level, resources::yes_or_no<queue_proto::Answer>);
}

future<std::vector<queued<std::string>>> queue_base::scan(
    index_t after, std::size_t limit, freshness level) const {
  using list = std::vector<queued<std::string>>;
  queue_proto::Scan op;
  op.set_after(after.value());
  op.set_limit(limit);
  return query<queue_machine>(
      op, level, reading<queue_proto::Scanned>([](const queue_proto::Scanned& reply) {
        list all;
        for (const queue_proto::Element& each : reply.elements())
          all.push_back({index_t{each.place()}, each.value()});
        return all;
      }));
}

subscription queue_base::listen(std::function<void(const raw_event&)> listener) const {
  return subscribe(
      resources::listen_operations_of<queue_machine::commands>(
          queue_proto::Listen{}, queue_proto::Unlisten{}),
      [listener = std::move(listener)](index_t index, std::string_view event) {
        if (const auto change = queue_event_of(index, event)) listener(*change);
      });
}

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
#include "resources/set/set_base.hpp"

#include "resources/handle/listen_operations.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/set/machine.hpp"

#include "instrumentation/planted.hpp"

namespace atomix {
namespace {

namespace set_proto = resources::set::proto;
using set_machine = resources::set::machine;
using resources::decode_as;
using resources::reading;

set_event<std::string> event_of(index_t index, std::string_view event) {
  if (const auto e = decode_as<set_machine::events, set_proto::Added>(event))
    return {set_change::added, index, e->element(), false, {}};
  if (const auto e = decode_as<set_machine::events, set_proto::Removed>(event))
    return {set_change::removed, index, e->element(), e->expired(), {}};
  if (decode_as<set_machine::events, set_proto::Cleared>(event))
    return {set_change::cleared, index, {}, false, {}};
  return {set_change::added, index, {}, false, absl::InternalError("The event could not be read.")};
}

}  // namespace

set_base::set_base(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(resources::session_for_name(session, name), name, type_name) {}

future<std::uint64_t> set_base::size(freshness level) const {
  return query<set_machine>(set_proto::GetSize{}, level, reading(&set_proto::Size::elements));
}

future<void> set_base::clear() const {
  return command<set_machine>(set_proto::Clear{}, resources::no_reply);
}

future<bool> set_base::add_bytes(std::string element, time_to_live ttl) const {
  if (ttl.count() < 0) return ready_future<bool>(resources::negative_ttl());
  set_proto::Add op;
  op.set_element(std::move(element));
  if (!planted(bug::add_drops_time_to_live)) op.set_ttl_ms(static_cast<std::uint64_t>(ttl.count()));
  return command<set_machine>(op, resources::yes_or_no<set_proto::Answer>);
}

future<bool> set_base::remove_bytes(std::string element) const {
  set_proto::Remove op;
  op.set_element(std::move(element));
  return command<set_machine>(op, resources::yes_or_no<set_proto::Answer>);
}

future<bool> set_base::contains_bytes(std::string element, freshness level) const {
  set_proto::Contains op;
  op.set_element(std::move(element));
  return query<set_machine>(op, level, resources::yes_or_no<set_proto::Answer>);
}

future<std::vector<std::string>> set_base::scan(
    bytes after, std::size_t limit, freshness level) const {
  set_proto::Scan op;
  if (after) op.set_after(*std::move(after));
  op.set_limit(limit);
  return query<set_machine>(
      op, level, reading<set_proto::Scanned>([](const set_proto::Scanned& reply) {
        return std::vector<std::string>{reply.elements().begin(), reply.elements().end()};
      }));
}

subscription set_base::listen(std::function<void(const raw_event&)> listener) const {
  return subscribe(
      resources::listen_operations_of<set_machine::commands>(
          set_proto::Listen{}, set_proto::Unlisten{}),
      [listener = std::move(listener)](index_t index, std::string_view event) {
        listener(event_of(index, event));
      });
}

}  // namespace atomix

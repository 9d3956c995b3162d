// SPDX-License-Identifier: Apache-2.0
#include "resources/multimap/multimap_base.hpp"

#include "resources/handle/listen_operations.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/multimap/machine.hpp"

namespace atomix {
namespace {

namespace multimap_proto = resources::multimap::proto;
using multimap_machine = resources::multimap::machine;
using resources::decode_as;
using resources::reading;
using encoded_event = multimap_event<std::string, std::string>;

template <class Message>
Message with_key(std::string key) {
  Message op;
  op.set_key(std::move(key));
  return op;
}
template <class Message>
Message with_value(std::string value) {
  Message op;
  op.set_value(std::move(value));
  return op;
}
template <class Message>
Message with_entry(std::pair<std::string, std::string> entry) {
  Message op = with_key<Message>(std::move(entry.first));
  op.set_value(std::move(entry.second));
  return op;
}

constexpr auto values_in = [](const multimap_proto::Values& reply) {
  return std::vector<std::string>{reply.values().begin(), reply.values().end()};
};

encoded_event multimap_event_of(index_t index, std::string_view event) {
  if (const auto e = decode_as<multimap_machine::events, multimap_proto::Added>(event))
    return {multimap_change::added, index, {{e->key(), e->value()}}, false, {}};
  if (const auto e = decode_as<multimap_machine::events, multimap_proto::Removed>(event))
    return {multimap_change::removed, index, {{e->key(), e->value()}}, e->expired(), {}};
  if (decode_as<multimap_machine::events, multimap_proto::Cleared>(event))
    return {multimap_change::cleared, index, {}, false, {}};
  return {
      multimap_change::added,
      index,
      {},
      false,
      absl::InternalError("The event could not be read.")};
}

// An exception for one entry must not cost the listener the others.
template <class Listener>
void report_removals(
    const multimap_proto::RemovedMany& all,
    index_t index,
    const callback_site& whose,
    const Listener& listener) {
  const auto report = [&](const std::string& key, const std::string& value) {
    resources::run_callback(
        whose, [&] { listener({multimap_change::removed, index, {{key, value}}, false, {}}); });
  };
  for (const std::string& key : all.keys()) {
    for (const std::string& value : all.values())
      report(key, value);
  }
}

}  // namespace

multimap_base::multimap_base(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(resources::session_for_name(session, name), name, type_name) {}

future<std::uint64_t> multimap_base::size_of(bytes key, freshness level) const {
  multimap_proto::GetSize op;
  if (key) op.set_key(*std::move(key));
  return query<multimap_machine>(op, level, reading(&multimap_proto::Size::entries));
}

future<void> multimap_base::clear() const {
  return command<multimap_machine>(multimap_proto::Clear{}, resources::no_reply);
}

future<multimap_config> multimap_base::configure(const multimap_config& wanted) const {
  multimap_proto::Configure op;
  op.set_order(
      wanted.order == value_order::natural ? multimap_proto::NATURAL : multimap_proto::INSERTION);
  return command<multimap_machine>(
      op, reading<multimap_proto::Configuration>([](const auto& reply) {
        return multimap_config{
            reply.order() == multimap_proto::NATURAL ? value_order::natural
                                                     : value_order::insertion};
      }));
}

future<bool> multimap_base::put_bytes(entry_bytes entry, time_to_live ttl) const {
  if (ttl.count() < 0) return ready_future<bool>(resources::negative_ttl());
  auto op = with_entry<multimap_proto::Put>(std::move(entry));
  op.set_ttl_ms(static_cast<std::uint64_t>(ttl.count()));
  return command<multimap_machine>(op, resources::yes_or_no<multimap_proto::Answer>);
}

future<multimap_base::byte_strings> multimap_base::remove_key_bytes(std::string key) const {
  return command<multimap_machine>(
      with_key<multimap_proto::RemoveKey>(std::move(key)),
      reading<multimap_proto::Values>(values_in));
}

future<bool> multimap_base::remove_entry_bytes(entry_bytes entry) const {
  return command<multimap_machine>(
      with_entry<multimap_proto::RemoveEntry>(std::move(entry)),
      resources::yes_or_no<multimap_proto::Answer>);
}

future<std::uint64_t> multimap_base::remove_value_bytes(std::string value) const {
  return command<multimap_machine>(
      with_value<multimap_proto::RemoveValue>(std::move(value)),
      reading(&multimap_proto::Size::entries));
}

future<multimap_base::byte_strings> multimap_base::get_bytes(
    std::string key, freshness level) const {
  return query<multimap_machine>(
      with_key<multimap_proto::Get>(std::move(key)),
      level,
      reading<multimap_proto::Values>(values_in));
}

future<bool> multimap_base::contains_key_bytes(std::string key, freshness level) const {
  return query<multimap_machine>(
      with_key<multimap_proto::ContainsKey>(std::move(key)),
      level,
      resources::yes_or_no<multimap_proto::Answer>);
}

future<bool> multimap_base::contains_entry_bytes(entry_bytes entry, freshness level) const {
  return query<multimap_machine>(
      with_entry<multimap_proto::ContainsEntry>(std::move(entry)),
      level,
      resources::yes_or_no<multimap_proto::Answer>);
}

future<bool> multimap_base::contains_value_bytes(std::string value, freshness level) const {
  return query<multimap_machine>(
      with_value<multimap_proto::ContainsValue>(std::move(value)),
      level,
      resources::yes_or_no<multimap_proto::Answer>);
}

future<std::vector<multimap_base::entry_bytes>> multimap_base::scan(
    std::optional<entry_bytes> after, std::size_t limit, freshness level) const {
  multimap_proto::Scan op;
  if (after) {
    op.set_after_key(std::move(after->first));
    op.set_after_value(std::move(after->second));
  }
  op.set_limit(limit);
  const auto entries_in = [](const multimap_proto::Scanned& reply) {
    std::vector<entry_bytes> all;
    for (const multimap_proto::Entry& each : reply.entries())
      all.emplace_back(each.key(), each.value());
    return all;
  };
  return query<multimap_machine>(op, level, reading<multimap_proto::Scanned>(entries_in));
}

subscription multimap_base::listen(std::function<void(const encoded_event&)> listener) const {
  multimap_proto::Listen op;
  op.set_reads_bulk(true);
  return subscribe(
      resources::listen_operations_of<multimap_machine::commands>(
          std::move(op), multimap_proto::Unlisten{}),
      [listener = std::move(listener), name = name(), log = callbacks()](
          index_t index, std::string_view event) {
        const auto many = decode_as<multimap_machine::events, multimap_proto::RemovedMany>(event);
        if (!many) return listener(multimap_event_of(index, event));
        report_removals(*many, index, {"A listener", name, log.get()}, listener);
      });
}

}  // namespace atomix

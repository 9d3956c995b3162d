// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/raw_calls.hpp"

#include "resources/bus/machine.hpp"
#include "resources/group/machine.hpp"
#include "resources/map/machine.hpp"
#include "resources/multimap/machine.hpp"
#include "resources/queue/machine.hpp"
#include "resources/set/machine.hpp"
#include "resources/tasks/machine.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::sim {
namespace {

namespace of_bus = resources::bus;
namespace of_group = resources::group;
namespace of_map = resources::map;
namespace of_multimap = resources::multimap;
namespace of_queue = resources::queue;
namespace of_set = resources::set;
namespace of_tasks = resources::tasks;

using call_script = std::vector<raw_call>;

template <class Machine, class Message>
raw_call raw(const Message& message) {
  if constexpr (resources::op_position<typename Machine::commands, Message>::found) {
    return {Machine::type_name, resources::encode_op<typename Machine::commands>(message)};
  } else {
    return {Machine::type_name, resources::encode_op<typename Machine::queries>(message), true};
  }
}

raw_call failing(raw_call call, absl::StatusCode code = absl::StatusCode::kResourceExhausted) {
  call.expected = code;
  return call;
}

raw_call map_put(const std::string& key, const std::string& value, std::uint64_t ttl_ms = 0) {
  of_map::proto::Put put;
  put.set_key(key);
  put.set_value(value);
  put.set_ttl_ms(ttl_ms);
  return raw<of_map::machine>(put);
}

raw_call set_add(const std::string& element, std::uint64_t ttl_ms = 0) {
  of_set::proto::Add add;
  add.set_element(element);
  add.set_ttl_ms(ttl_ms);
  return raw<of_set::machine>(add);
}

template <class Message>
raw_call multimap_entry(const std::string& key, const std::string& value) {
  Message entry;
  entry.set_key(key);
  entry.set_value(value);
  return raw<of_multimap::machine>(entry);
}

raw_call queue_offer(const std::string& value) {
  of_queue::proto::Offer offer;
  offer.set_value(value);
  return raw<of_queue::machine>(offer);
}

template <class Machine, class Scan>
raw_call scan_of(std::uint64_t limit, Scan scan) {
  scan.set_limit(limit);
  return raw<Machine>(scan);
}

// In the scripts counts are limited to 3, backlogs to 256 bytes, answers to 32 bytes, and the
// members and messages of a group to 16 bytes.

call_script queue_script() {
  namespace proto = of_queue::proto;
  using machine = of_queue::machine;
  const auto offer = [](std::size_t bytes) {
    return queue_offer(std::string(bytes, 'q'));
  };
  const auto scan = [](std::uint64_t limit) {
    return scan_of<machine>(limit, proto::Scan{});
  };
  proto::Remove remove;
  remove.set_value(std::string(16, 'q'));
  proto::Take take;
  take.set_wait_forever(true);
  const raw_call wait = raw<machine>(take);
  const raw_call clear = raw<machine>(proto::Clear{});
  // clang-format off
  return {
      offer(100), offer(100), failing(offer(57)), offer(56), failing(offer(0)),
      raw<machine>(proto::Poll{}), failing(offer(101)), offer(100), clear,
      offer(16), offer(16), scan(0), offer(1), failing(scan(0)), scan(2),
      raw<machine>(remove), failing(offer(240)), offer(239), clear,
      wait, wait, wait, failing(wait), offer(256), wait, offer(256)};
  // clang-format on
}

call_script tasks_script(index_t first) {
  namespace proto = of_tasks::proto;
  using machine = of_tasks::machine;
  const auto submit = [](std::size_t bytes) {
    proto::Submit task;
    task.set_content(std::string(bytes, 't'));
    return raw<machine>(task);
  };
  proto::Configure once;
  once.set_tries_max(1);
  proto::Finish fail;
  fail.set_task(first.value());
  fail.set_failed(true);
  // clang-format off
  return {
      submit(200), raw<machine>(once), failing(submit(57)), submit(56), submit(0), failing(submit(0)),
      raw<machine>(proto::Work{}), raw<machine>(fail), failing(raw<machine>(proto::GetFailed{})),
      failing(submit(0)), raw<machine>(proto::Discard{}), failing(submit(201)), submit(200)};
  // clang-format on
}

call_script map_script() {
  const auto scan = [](std::uint64_t limit, bool with_values) {
    of_map::proto::Scan what;
    what.set_keys(true);
    what.set_values(with_values);
    return scan_of<of_map::machine>(limit, what);
  };
  const std::string value(15, 'v');
  const auto malformed = [](bool is_query) {
    return raw_call{
        of_map::machine::type_name, "\x7f", is_query, absl::StatusCode::kInvalidArgument};
  };
  // clang-format off
  return {
      map_put("a", value), map_put("b", value), scan(0, true), map_put("c", ""),
      failing(scan(0, true)), scan(2, true), scan(0, false), malformed(false), malformed(true)};
  // clang-format on
}

call_script set_script() {
  const auto scan = [](std::uint64_t limit) {
    return scan_of<of_set::machine>(limit, of_set::proto::Scan{});
  };
  const auto add = [](std::size_t bytes, char letter) {
    return set_add(std::string(bytes, letter));
  };
  return {add(16, 'a'), add(16, 'b'), scan(0), add(1, 'c'), failing(scan(0)), scan(2)};
}

call_script multimap_script() {
  namespace proto = of_multimap::proto;
  const auto put = [](std::size_t bytes, char letter) {
    return multimap_entry<proto::Put>("k", std::string(bytes, letter));
  };
  const raw_call scan = raw<of_multimap::machine>(proto::Scan{});
  proto::RemoveKey key;
  key.set_key("k");
  const raw_call remove_key = raw<of_multimap::machine>(key);
  // clang-format off
  return {
      put(15, 'a'), put(15, 'b'), scan, failing(remove_key), put(0, 'c'), failing(scan),
      multimap_entry<proto::RemoveEntry>("k", std::string(15, 'a')), remove_key};
  // clang-format on
}

call_script group_script(index_t second_call) {
  namespace proto = of_group::proto;
  using machine = of_group::machine;
  const auto join = [](const char* id, std::size_t bytes, std::uint64_t handle) {
    proto::Join member;
    member.set_member(id);
    member.set_data(std::string(bytes, 'd'));
    member.set_handle(handle);
    return raw<machine>(member);
  };
  const auto update = [](std::size_t bytes) {
    proto::Update data;
    data.set_data(std::string(bytes, 'd'));
    return raw<machine>(data);
  };
  const auto send = [](std::size_t bytes) {
    proto::Send message;
    message.set_content(std::string(bytes, 'm'));
    return raw<machine>(message);
  };
  const auto reply = [second_call](std::size_t bytes) {
    proto::Reply answer;
    answer.set_message(second_call.value());
    answer.set_member("a");
    answer.set_content(std::string(bytes, 'r'));
    return raw<machine>(answer);
  };
  proto::Leave leave;
  leave.set_handle(1);
  // clang-format off
  return {
      join("a", 7, 0), send(10), failing(send(7)), send(6), send(0), failing(send(0)),
      reply(1), send(10),
      failing(join("b", 8, 1)), join("b", 7, 1), failing(update(16)), raw<machine>(leave), update(8),
      failing(join("", 0, 2), absl::StatusCode::kInvalidArgument),
      failing(join("c", 0, 0), absl::StatusCode::kFailedPrecondition)};
  // clang-format on
}

call_script bus_script() {
  using machine = of_bus::machine;
  const auto consume = [](std::uint64_t listener, const char* topic = "", const char* at = "c:1") {
    of_bus::proto::Consume consumer;
    consumer.set_listener(listener);
    consumer.set_topic(topic);
    consumer.set_address(at);
    return raw<machine>(consumer);
  };
  // clang-format off
  return {
      consume(0), consume(1), consume(2), failing(consume(3)), consume(2),
      raw<machine>(of_bus::proto::StopConsuming{}), consume(3),
      failing(consume(4, "\xff"), absl::StatusCode::kInvalidArgument),
      failing(consume(4, "", ""), absl::StatusCode::kFailedPrecondition)};
  // clang-format on
}

call_script script_of_type(std::uint64_t number, const std::vector<index_t>& indexes) {
  const auto index_of = [&indexes](std::size_t call) {
    return call < indexes.size() ? indexes[call] : index_t{};
  };
  switch (number % 7) {
    case 0:
      return queue_script();
    case 1:
      return tasks_script(index_of(0));
    case 2:
      return map_script();
    case 3:
      return set_script();
    case 4:
      return multimap_script();
    case 5:
      return group_script(index_of(1));
    default:
      return bus_script();
  }
}

}  // namespace

std::vector<raw_call> limit_script(std::uint64_t number, const std::vector<index_t>& indexes) {
  call_script calls = script_of_type(number, indexes);
  calls.push_back({calls.front().type, {}});
  return calls;
}

raw_call container_write(prng& rng, std::uint64_t entries) {
  const std::string key = absl::StrCat(rng.below(entries));
  const std::string value = absl::StrCat(rng.below(1'000'000));
  const std::uint64_t ttl_ms = rng.chance(1, 8) ? rng.between(1, 3'000) : 0;
  const std::uint64_t kind = rng.below(16);
  of_map::proto::Remove remove;
  remove.set_key(key);
  if (rng.chance(1, 8 * entries)) return {of_map::machine::type_name, {}};
  if (kind < 7) return map_put(key, value, ttl_ms);
  if (kind < 9) return raw<of_map::machine>(remove);
  if (kind < 11) return set_add(key, ttl_ms);
  if (kind < 13) return multimap_entry<of_multimap::proto::Put>(key.substr(0, 1), key);
  if (rng.chance(1, entries)) return raw<of_queue::machine>(of_queue::proto::Clear{});
  return kind < 15 ? queue_offer(value) : raw<of_queue::machine>(of_queue::proto::Poll{});
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file Three releases of a user's type, which borrows the counter's messages. It counts how often
/// each number was added, and answers with the sum.
#pragma once

#include "resources/counter/counter.pb.h"
#include "resources/handle/handle.hpp"
#include "resources/handle/reply.hpp"
#include "resources/machine/versions.hpp"
#include "resources/state/large_map.hpp"

#include <cstdint>
#include <stdexcept>
#include <string>

namespace atomix::tally {

using namespace resources;  // NOLINT(google-build-using-namespace)
namespace messages = resources::counter::proto;

inline messages::Current current(std::int64_t value) {
  messages::Current reply;
  reply.set_value(value);
  return reply;
}

struct release_0 {
  static constexpr std::string_view type_name = "tally";
  using commands = op_list<messages::Add>;
  using queries = op_list<messages::Get>;
  struct entry {
    std::int64_t times = 0;
    auto state() { return std::tie(times); }
  };

  void apply(commit_context& c, const messages::Add& op) {
    ++entries[op.delta()].times;
    c.reply(current(sum += op.delta()));
  }
  void query(query_context& c, const messages::Get&) const { c.reply(current(sum)); }
  auto state() { return std::tie(sum, entries); }

  std::int64_t sum = 0;
  large_map<std::int64_t, entry> entries;
};

inline messages::Add adding(std::int64_t delta) {
  messages::Add op;
  op.set_delta(delta);
  return op;
}

/// Returns its replies, and publishes each sum to its listeners.
struct announcing {
  static constexpr std::string_view type_name = "tally";
  using commands = op_list<messages::Add>;
  using queries = op_list<messages::Get>;
  using events = op_list<messages::Changed, messages::Moved>;

  absl::StatusOr<messages::Current> apply(commit_context& c, const messages::Add& op) {
    if (op.delta() < 0 || op.delta() > 1000) return absl::OutOfRangeError("not in [0, 1000]");
    messages::Changed event;
    event.set_new_value(sum += op.delta());
    c.publish(event);
    return current(sum);
  }
  messages::Current query(query_context&, const messages::Get&) const { return current(sum); }
  auto state() { return std::tie(sum); }

  std::int64_t sum = 0;
};

/// Adds a command, a query and two fields, and refuses negative numbers.
struct release_1 {
  static constexpr std::string_view type_name = "tally";
  static constexpr unsigned version = 1;
  using commands = op_list<messages::Add, messages::Set>;
  using queries = op_list<messages::Get, messages::Listen>;
  using added = op_list<added_in<1, messages::Set, messages::Listen>>;
  struct entry {
    std::int64_t times = 0;
    index_t last;
    auto state() { return fields(times, since<1>(last)); }
  };

  void apply(commit_context& c, const messages::Add& op) {
    if (c.version() >= 1 && op.delta() < 0) return c.fail(absl::OutOfRangeError("negative"));
    ++entries[op.delta()].times;
    entries[op.delta()].last = c.index();
    ++additions;
    c.reply(current(sum += op.delta()));
  }
  void apply(commit_context& c, const messages::Set& op) { c.reply(current(sum = op.value())); }
  void query(query_context& c, const messages::Get&) const { c.reply(current(sum)); }
  void query(query_context& c, const messages::Listen&) const { c.reply(current(additions)); }
  auto state() { return fields(sum, entries, since<1>(additions)); }

  std::int64_t sum = 0;
  large_map<std::int64_t, entry> entries;
  std::int64_t additions = 100;
};

/// Keeps only the sum, as text.
struct release_2 {
  static constexpr std::string_view type_name = "tally";
  static constexpr unsigned version = 2;
  using earlier = release_1;
  using commands = release_1::commands;
  using queries = release_1::queries;

  void migrate(commit_context&, const earlier& old) { sum = std::to_string(old.sum); }
  void apply(commit_context& c, const messages::Add& op) { set(c, std::stoll(sum) + op.delta()); }
  void apply(commit_context& c, const messages::Set& op) { set(c, op.value()); }
  void query(query_context& c, const messages::Get&) const { c.reply(current(std::stoll(sum))); }
  void query(query_context&, const messages::Listen&) const { throw std::logic_error{"gone"}; }
  auto state() { return std::tie(sum); }

  void set(commit_context& c, std::int64_t value) {
    sum = std::to_string(value);
    c.reply(current(value));
  }
  std::string sum = "0";
};

/// Answers `Get` with the log time.
struct clock_release : release_0 {
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): a host calls it by its class
  void query(query_context& c, const messages::Get&) const {
    c.reply(current(static_cast<std::int64_t>(c.now().value())));
  }
};

/// `release_1` with a mistake: its commands have changed places.
struct swapped_release : release_1 {
  using commands = op_list<messages::Set, messages::Add>;
  using added = op_list<>;
};

inline std::string addition(std::int64_t delta) {
  messages::Add op;
  op.set_delta(delta);
  return encode_op<release_1::commands>(op);
}
inline std::string setting(std::int64_t value) {
  messages::Set op;
  op.set_value(value);
  return encode_op<release_1::commands>(op);
}

class client_handle : public handle {
 public:
  client_handle(std::shared_ptr<invoker> session, std::string name)
      : handle(std::move(session), std::move(name), release_0::type_name) {}

  [[nodiscard]] future<std::int64_t> add(std::int64_t delta) const {
    return command<std::int64_t>(addition(delta), read_number);
  }
  [[nodiscard]] future<std::int64_t> set(std::int64_t value) const {
    return command<std::int64_t>(setting(value), read_number);
  }
  [[nodiscard]] future<std::int64_t> sum() const {
    return query<std::int64_t>(encode_op<release_1::queries>(messages::Get{}), {}, read_number);
  }
  [[nodiscard]] future<std::int64_t> additions() const {
    return query<std::int64_t>(encode_op<release_1::queries>(messages::Listen{}), {}, read_number);
  }

 private:
  static absl::StatusOr<std::int64_t> read_number(const absl::StatusOr<outcome>& reply) {
    const auto message = parse_reply<messages::Current>(reply);
    if (!message.ok()) return message.status();
    return message->value();
  }
};

}  // namespace atomix::tally

// SPDX-License-Identifier: Apache-2.0
// Public calls that must fail with their reason, and answers that a handle cannot read.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/bus/bus.hpp"
#include "resources/counter/counter.hpp"
#include "resources/group/group.hpp"
#include "resources/handle/direct_port.hpp"
#include "resources/lock/lock.hpp"
#include "resources/map/map.hpp"
#include "resources/multimap/multimap.hpp"
#include "resources/queue/queue.hpp"
#include "resources/set/set.hpp"
#include "resources/topic/topic.hpp"
#include "resources/value/value.hpp"

#include "raft/base/limit.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <type_traits>
#include <utility>

namespace atomix::sim {
namespace {

constexpr std::size_t drilled_event_bytes_max = 1'000;

/// A session with servers of another version: no event can be read, and `reply` replaces all
/// replies.
class other_version final : public invoker {
 public:
  other_version(std::shared_ptr<invoker> session, std::string reply)
      : session_(std::move(session)), reply_(std::move(reply)) {}

  /// The next command finds too many others under way.
  void refuse_once() { is_full_ = true; }

  void command(const resource_name& to, std::string operation, completion done) override {
    if (std::exchange(is_full_, false))
      return done(too_many_at_once(absl::ResourceExhaustedError("too many calls")));
    session_->command(to, std::move(operation), replacing(std::move(done)));
  }
  void query(
      const resource_name& to, std::string operation, consistency level, completion done) override {
    session_->query(to, std::move(operation), level, replacing(std::move(done)));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    return session_->listen(resource, [to = std::move(listener)](index_t at, std::string_view) {
      to(at, std::string_view{"\0\xff", 2});
    });
  }
  listener_id watch_state(state_listener listener) override {
    return session_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { session_->forget(listener); }

 private:
  [[nodiscard]] completion replacing(completion done) const {
    return [done = std::move(done), result = reply_](absl::StatusOr<outcome> reply) {
      if (reply.ok()) reply->result = result;
      done(std::move(reply));
    };
  }

  std::shared_ptr<invoker> session_;
  std::string reply_;
  bool is_full_ = false;
};

class wrong_call_drill {
 public:
  wrong_call_drill(drill_cluster& cluster, prng chance) : cluster_(cluster), chance_(chance) {}

  void play() {
    use_wrong_names();
    use_wrong_operations();
    ask_twice_for_a_lock();
    send_wrong_messages();
    name_another_cluster();
    get_unknown_replies();
    get_unknown_events();
    subscribe_without_room();
    publish_too_much();
    write_too_much();
    cluster_.expect_soon("a session without a server is suspended", [this] {
      return to_string(session_->state()) == "suspended";
    });
  }

 private:
  using enum absl::StatusCode;

  template <class T>
  void expect_error(
      const char* what, const future<T>& call, absl::StatusCode code, const char* words) const {
    if constexpr (std::is_void_v<T>) {
      cluster_.expect_error(what, cluster_.finish(call), code, words);
    } else {
      cluster_.expect_error(what, cluster_.finish(call).status(), code, words);
    }
  }

  void use_wrong_names() const {
    const std::string longest(1'024, 'n');
    for (const char* name : {"\xc2\x80", "\xed\x9f\xbf", "\xf4\x8f\xbf\xbf", longest.c_str()})
      cluster_.value_of("a call with a valid name", queue<>{session_, name}.offer("x"));
    const std::string too_long = longest + 'n';
    // Overlong, a surrogate, beyond Unicode, cut off.
    for (const char* name :
         {"\xc1\xbf",
          "\xe0\x9f\xbf",
          "\xed\xa0\x80",
          "\xf4\x90\x80\x80",
          "\xe2\x82",
          too_long.c_str()}) {
      const group wrong{session_, name};
      expect_error("a command with a wrong name", wrong.join(), kInvalidArgument, "UTF-8");
      expect_error("a query with a wrong name", wrong.members(), kInvalidArgument, "UTF-8");
      const subscription changes = wrong.on_change([](const group_change&) {});
      expect_error("listening with a wrong name", changes.ready(), kInvalidArgument, "UTF-8");
    }
    expect_error("a call without a name", counter{session_, ""}.set(1), kInvalidArgument, "name");
  }

  void use_wrong_operations() const {
    const counter number{session_, "number"};
    cluster_.value_of("set", number.set(7));
    expect_error(
        "a query of another type",
        lock{session_, "number"}.state(),
        kFailedPrecondition,
        "counter");
    const promise<outcome> reply;
    session_->command({"number", "counter"}, "\x02\xff", [reply](const auto& r) { reply.set(r); });
    expect_error("a malformed command", reply.get_future(), kInvalidArgument, "operation");
    cluster_.expect("wrong calls change nothing", cluster_.value_of("get", number.get()) == 7);
    actors::session_options options;
    options.operation_bytes_max = 200;
    const value<std::string> text{cluster_.connect(options), "text"};
    expect_error("a large call", text.set(std::string(201, 'x')), kInvalidArgument, "limit of 200");
    cluster_.value_of("a call within the limit", text.set(std::string(150, 'x')));
  }

  void ask_twice_for_a_lock() const {
    const lock held{session_, "lock"};
    const lock awaited{cluster_.connect(), "lock"};
    cluster_.value_of("acquire", held.acquire());
    expect_error("a second acquire", held.acquire(), kFailedPrecondition, "not reentrant");
    const future<lock_grant> first = awaited.acquire();
    expect_error("a second wait", awaited.acquire(), kFailedPrecondition, "already waits");
    cluster_.expect("the holder releases", cluster_.value_of("release", held.release()));
    cluster_.value_of("the first wait", first);
  }

  [[nodiscard]] static future<std::string> send(
      invoker& by, const std::string& address, std::size_t bytes) {
    const promise<std::string> answer;
    const auto done = [answer](const absl::StatusOr<std::string>& given) {
      answer.set(given);
    };
    by.direct()->request(
        address, "service", std::string(bytes, 'x'), std::chrono::seconds{1}, done);
    return answer.get_future();
  }

  void send_wrong_messages() {
    const std::string nowhere = cluster_.context().new_address().to_string();
    expect_error("a message to no address", send(*session_, "a:b", 0), kInvalidArgument, "");
    if (chance_.chance(1, 4)) {
      expect_error(
          "a large message", send(*session_, nowhere, (4U << 20U) + 1), kInvalidArgument, "limit");
    }
    const auto ended = actors::ended_session();
    cluster_.expect_text("the state", std::string{to_string(ended->state())}, "closed");
    expect_error("a message after the end", send(*ended, nowhere, 0), kFailedPrecondition, "ended");
    expect_error(
        "a call after the end", counter{ended, "number"}.get(), kFailedPrecondition, "ended");
  }

  /// The server repeats the name without control characters, and cuts it between two characters.
  void name_another_cluster() const {
    actors::session_options options;
    options.cluster = "\x1b\xc2\x9bxy";
    for (int i = 0; i < 60; ++i)
      options.cluster += "\xc3\xa9";
    const auto refused = cluster_.connect(options);
    cluster_.expect("a refused client gives up", refused->state() == session_state::closed);
    cluster_.expect_words(
        "the reason",
        refused->server_errors(),
        absl::StrCat(
            R"(not '\x1b\xc2\x9b)", options.cluster.substr(3, 96), "... (26 more bytes)'"));
  }

  void get_unknown_replies() const {
    const auto unreadable = std::make_shared<other_version>(session_, "\xff");
    const counter number{unreadable, "number"};
    const absl::Status added = cluster_.finish(number.add_and_get(1)).status();
    cluster_.expect_error("a call with an unreadable reply", added, kInternal, "not be read");
    cluster_.expect("its outcome is unknown", certainty_of(added) == certainty::unknown);
    expect_error("events_handled", number.events_handled(), kUnimplemented, "older");
    const auto empty = std::make_shared<other_version>(session_, "");
    expect_error("acquire", lock{empty, "other lock"}.acquire(), kInternal, "without a grant");
    expect_error("a bus without a port", bus{empty, "bus"}.send("", ""), kUnimplemented, "direct");
  }

  void get_unknown_events() const {
    const auto session = std::make_shared<other_version>(session_, "");
    const auto errors = std::make_shared<int>(0);
    const auto count = [errors](const auto& event) {
      *errors += absl::IsInternal(event.status) ? 1 : 0;
    };
    const subscription all[] = {
        value<std::string>{session, "v"}.on_change(count),
        map<>{session, "m"}.on_change(count),
        set<>{session, "s"}.on_change(count),
        multimap<>{session, "mm"}.on_change(count)};
    cluster_.value_of("set", value<std::string>{session_, "v"}.set("x"));
    cluster_.value_of("set", map<>{session_, "m"}.set("k", "x"));
    cluster_.value_of("add", set<>{session_, "s"}.add("x"));
    cluster_.value_of("put", multimap<>{session_, "mm"}.put("k", "x"));
    cluster_.expect_soon("listeners hear of unreadable events", [&] { return *errors == 4; });
  }

  /// This session does not override `when_there_is_room`, so the call is repeated at once.
  void subscribe_without_room() const {
    const auto session = std::make_shared<other_version>(session_, "");
    session->refuse_once();
    const subscription heard = topic<>{session, "other topic"}.subscribe([](const auto&) {});
    cluster_.value_of("a subscription that is refused once", heard.ready());
  }

  /// Offsets in a segment have 32 bits. The tiny limit is 4 KiB.
  void write_too_much() const {
    const extra_server& server = cluster_.leader();
    const tiny_limits limits;
    static_cast<void>(value<std::string>{session_, "text"}.set(std::string(4'096, 'x')));
    cluster_.expect_soon(
        "a write beyond the limit stops the server", [&server] { return !server.is_running(); });
    cluster_.expect_error("the server", server.failure(), kInvalidArgument, "below 4 GiB");
  }

  /// Events are never skipped, so the session of the listener ends.
  void publish_too_much() const {
    actors::session_options options;
    options.reopen = false;
    const auto listener = cluster_.connect(options);
    const subscription heard = topic<>{listener, "topic"}.subscribe([](const auto&) {});
    cluster_.value_of("subscribe", heard.ready());
    const topic<> news{session_, "topic"};
    cluster_.value_of(
        "publish", news.publish_and_wait(std::string(drilled_event_bytes_max - 10, 'x')));
    cluster_.expect_text("the state", std::string{to_string(listener->state())}, "connected");
    cluster_.value_of("publish", news.publish(std::string(drilled_event_bytes_max, 'x')));
    cluster_.expect_soon("an event beyond the limit ends the session", [&] {
      return listener->state() == session_state::expired;
    });
  }

  drill_cluster& cluster_;
  prng chance_;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
};

}  // namespace

void run_wrong_call_drill(operator_context& context, prng chance) {
  const auto with_small_events = [](actors::replica_setup& setup) {
    setup.sessions.event_bytes_max = drilled_event_bytes_max;
  };
  drill_cluster cluster{context};
  if (cluster.found(1, with_small_events)) wrong_call_drill{cluster, chance}.play();
}

}  // namespace atomix::sim

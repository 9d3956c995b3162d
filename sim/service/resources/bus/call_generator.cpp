// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/bus/bus.hpp"
#include "resources/bus/machine.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix {

inline std::string fields_of(const bus_route& route) {
  return sim::text_of_all(route.topic, route.address);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace bus_proto = resources::bus::proto;

std::string routes_in(const bus_proto::Consumers& reply) {
  std::vector<bus_route> all;
  for (const bus_proto::Consumer& each : reply.consumers())
    all.push_back({each.topic(), each.address()});
  return as_text(all);
}

absl::StatusOr<std::string> answer_of_consumer(const std::string& topic, const std::string& text) {
  if (text.ends_with('7')) return absl::PermissionDeniedError("not this one");
  // A client also uses these codes for a consumer that it cannot reach.
  if (text.ends_with('2')) return absl::NotFoundError("no such article");
  if (text.ends_with('5')) return absl::UnavailableError("not now");
  return absl::StrCat(topic, " took ", text);
}

/// Every client consumes a topic and sends to any. Messages may be lost, but an answer must come
/// from a consumer of this topic. The shared notes hold all messages that consumers got.
class bus_calls final : public calls_of<bus, resources::bus::machine> {
 public:
  using calls_of::calls_of;

  void bind(const std::shared_ptr<invoker>& session) override {
    stop_consuming();
    calls_of::bind(session);
    address_ = nullptr;
  }
  // Ports and messages do not end with the session, but this client stops waiting for them.
  void session_changed(session_state state) override {
    if (state == session_state::expired || state == session_state::closed)
      end_wait(absl::AbortedError("the session is over"));
  }
  // Some consumers are created during an outage.
  void next_session() override {
    if (topic_ && noise().chance(1, 2)) consume(*topic_);
  }
  void unbind() override {
    stop_consuming();
    calls_of::unbind();
  }

  void call(prng& rng) override {
    // The first topic is the most common, so that it has several consumers.
    const std::string topic = absl::StrCat("topic ", rng.chance(1, 2) ? 0 : rng.below(3));
    if (address_ == nullptr) return open();
    switch (rng.below(8)) {
      case 0:
        consume(topic);
        return wait_for(consumer_.ready());
      case 1:
        stop_consuming();
        return read_routes(draw_level(rng));
      case 2:
        return read_routes(draw_level(rng));
      default:
        return send(topic);
    }
  }

  // In the end, a message to a topic that has a consumer must be answered.
  void look() override {
    if (topic_ && !monitor()->registered().is_refused(listener_)) return send(*topic_);
    read_routes(consistency::atomic);
  }

 private:
  void open() {
    address_ = std::make_shared<std::string>();
    by().call_began();
    is_waiting_ = true;
    // Use a free port, because the previous session may still hold its own.
    it().open(absl::StrCat(parts().host, ":0"))
        .then([this, own = address_, number = ++waits_](const absl::StatusOr<std::string>& bound) {
          *own = bound.value_or("");
          if (number == waits_) end_wait(bound.status());
        });
  }

  void consume(const std::string& topic) {
    const auto answer = [this, topic](const std::string& message) {
      if (topic_ != topic) by().report("bus", "a consumer that was stopped got a message");
      const bool is_new_here = parts().notes.insert(message + " at " + parts().client).second;
      if (!parts().notes.insert(message).second && is_new_here)
        by().report("bus", as_text(message) + " was handled by two consumers");
      return answer_of_consumer(topic, message);
    };
    const bus with = draw_handle();
    const auto later = [this, answer](const std::string& message) {
      const promise<std::string> said;
      by().after(
          noise().below(50) * millisecond, [said, text = answer(message)] { said.set(text); });
      return said.get_future();
    };
    consumer_ = command<bus_proto::Consume>(topic, *address_)
                    .made(
                        noise().chance(1, 3) ? with.consume_async(topic, later)
                                             : with.consume(topic, answer));
    listener_ = monitor()->registered().newest();
    topic_ = topic;
  }

  [[nodiscard]] bus draw_handle() { return noise().chance(1, 4) ? another() : it(); }

  void stop_consuming() {
    consumer_.stop();
    topic_.reset();
  }

  void read_routes(freshness level) {
    query<bus_proto::GetConsumers>(level, std::string{})
        .gives<bus_proto::Consumers>(routes_in)
        .from(it().routes(level));
  }

  void send(const std::string& topic) {
    const std::string message = absl::StrCat(parts().client, " ", ++sent_);
    by().call_began();
    is_waiting_ = true;
    draw_handle()
        .send(topic, message, std::chrono::seconds{1})
        .then([this, topic, message, number = ++waits_](const absl::StatusOr<std::string>& answer) {
          check_answer(topic, message, answer);
          if (number == waits_) end_wait(answer.status());
        });
  }

  void check_answer(
      const std::string& topic,
      const std::string& message,
      const absl::StatusOr<std::string>& got) {
    const absl::Status plain{got.status().code(), got.status().message()};
    const bool is_refused = certainty_of(got.status()) == certainty::not_done;
    const bool is_lost =
        absl::IsAborted(plain) || absl::IsDeadlineExceeded(plain) || absl::IsCancelled(plain);
    if (is_lost && !is_refused) return;
    const bool was_handled = parts().notes.contains(message);
    const absl::StatusOr<std::string> wanted = answer_of_consumer(topic, message);
    const bool is_answer = !is_refused && (got.ok() ? got == wanted : plain == wanted.status());
    if (was_handled ? is_answer : is_refused) return;
    by().report(
        "bus",
        absl::StrCat(
            as_text(message),
            was_handled ? " was handled" : " reached no consumer",
            ", but the answer is ",
            as_text(got)));
  }

  // Unlike a call of the cluster, this may end with an unknown outcome.
  void end_wait(const absl::Status& how) {
    if (std::exchange(is_waiting_, false)) by().call_ended(absl::Status{how.code(), how.message()});
  }

  bus_consumer consumer_;
  std::uint64_t listener_ = 0;            // of `consumer_`
  std::optional<std::string> topic_;      // the topic that `consumer_` consumes
  std::shared_ptr<std::string> address_;  // null: this handle was not opened yet
  bool is_waiting_ = false;
  std::uint64_t waits_ = 0;
  std::uint64_t sent_ = 0;
};

}  // namespace

std::unique_ptr<call_generator> generate_bus_calls(const generator_parts& parts) {
  return std::make_unique<bus_calls>(parts);
}

}  // namespace atomix::sim

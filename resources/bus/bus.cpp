// SPDX-License-Identifier: Apache-2.0
#include "resources/bus/bus.hpp"

#include "resources/bus/machine.hpp"
#include "resources/bus/sender_gate.hpp"
#include "resources/handle/direct_errors.hpp"
#include "resources/handle/direct_port.hpp"
#include "resources/handle/port_registry.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/handle/serving/pending_answer.hpp"
#include "resources/handle/serving/registration.hpp"

#include "instrumentation/limit.hpp"
#include "instrumentation/planted.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

namespace atomix {
namespace {

namespace bus_proto = resources::bus::proto;
using bus_machine = resources::bus::machine;
using route_list = std::vector<bus_route>;

route_list routes_of(const bus_proto::Consumers& reply) {
  route_list all;
  for (const bus_proto::Consumer& each : reply.consumers())
    all.push_back({each.topic(), each.address()});
  return all;
}

// Each error says that the consumer ran, so that no other one gets the message.
absl::StatusOr<std::string> checked_answer(absl::StatusOr<std::string> said) {
  const std::size_t bytes = said.ok() ? said->size() : said.status().message().size();
  const std::uint64_t bytes_max = bytes_limit(resources::answer_bytes_max);
  if (bytes > bytes_max) {
    said = absl::ResourceExhaustedError(
        absl::StrCat(
            "The consumer's answer of ", bytes, " bytes exceeds the limit of ", bytes_max, "."));
  }
  if (!said.ok()) return resources::error_of_service(said.status());
  return said;
}

// The port keeps its services, and the session keeps the port. So the gate must not keep the
// session.
std::shared_ptr<resources::bus::sender_gate> make_gate(
    const std::shared_ptr<invoker>& session, const resource_name& resource) {
  auto ask = [weak = std::weak_ptr{session}, resource](const std::string& principal) {
    const std::shared_ptr<invoker> alive = weak.lock();
    if (alive == nullptr) return ready_future<void>(resources::rules_unknown());
    bus_proto::GetConsumers op;
    op.set_sender(principal);
    const promise<void> answered{alive->callbacks()};
    alive->query(
        resource,
        resources::encode_op<bus_machine::queries>(op),
        consistency::atomic,
        [answered](const absl::StatusOr<outcome>& reply) {
          answered.set(resources::reading<bus_proto::Consumers>(routes_of)(reply).status());
        });
    return answered.get_future();
  };
  return std::make_shared<resources::bus::sender_gate>(std::move(ask), session->clock());
}

// Passes on the messages that the access rules allow.
direct_port::service behind_gate(
    std::shared_ptr<resources::bus::sender_gate> gate,
    std::function<void(const std::string&, const direct_port::answer&)> serve) {
  return [gate = std::move(gate), serve = std::move(serve)](
             const std::string& sender, const std::string& message, const auto& reply) {
    if (gate->is_open(sender)) return serve(message, reply);
    gate->await(sender, [serve, message, reply](const absl::Status& verdict) {
      if (!verdict.ok()) return reply(verdict);
      serve(message, reply);
    });
  };
}

absl::Status no_port() {
  return absl::UnimplementedError("This session has no direct connections to other clients.");
}

}  // namespace

/// What a handle and its copies share.
struct bus::exchange {
  std::shared_ptr<invoker> session;
  resource_name resource;
  std::shared_ptr<direct_port> port;

  struct topic_consumers {
    std::deque<std::string> addresses;
    std::uint64_t turn = 0;
  };

  std::mutex mutex;                                  // guards all below
  std::string address;                               // empty: this handle was not opened
  std::map<std::string, topic_consumers> consumers;  // by topic, as last read
  bool is_current = false;                           // the consumers have not changed since
  std::optional<std::uint64_t> first_turn;
  std::uint64_t changes = 0;
  subscription news;

  [[nodiscard]] std::string service_of(const std::string& topic) const {
    return absl::StrCat(resource.name.size(), " ", resource.name, " ", topic);
  }
  [[nodiscard]] std::string own_address() {
    const std::lock_guard lock{mutex};
    return address;
  }
  /// The consumers of a topic, beginning with the one whose turn it is.
  [[nodiscard]] std::deque<std::string> in_turn(const std::string& topic) {
    const std::lock_guard lock{mutex};
    const auto found = consumers.find(topic);
    if (found == consumers.end()) return {};
    std::deque<std::string> order = found->second.addresses;
    const auto first = static_cast<std::ptrdiff_t>(found->second.turn++ % order.size());
    std::rotate(order.begin(), order.begin() + first, order.end());
    return order;
  }
  /// Takes a new list of consumers, and continues the round robin. Senders begin with different
  /// consumers, as many send only one message.
  void learn(const route_list& all, std::uint64_t as_of) {
    const std::lock_guard lock{mutex};
    is_current = as_of == changes;
    if (!first_turn) first_turn = port->registry().draw_first_turn();
    const auto before = std::exchange(consumers, {});
    for (const bus_route& each : all) {
      const auto known = before.find(each.topic);
      topic_consumers& of_topic = consumers[each.topic];
      of_topic.addresses.push_back(each.address);
      of_topic.turn = known == before.end() ? *first_turn : known->second.turn;
    }
  }
  void note_change() {
    const std::lock_guard lock{mutex};
    ++changes;
    is_current = false;
  }
};

namespace {

/// One message that tries the consumers in turn until it reaches one.
struct delivery : std::enable_shared_from_this<delivery> {
  std::shared_ptr<direct_port> port;
  std::string service;
  std::string message;
  std::chrono::milliseconds timeout{};
  std::deque<std::string> consumers;
  promise<std::string> answered;

  void go_on(const absl::Status& so_far) {
    if (consumers.empty()) return answered.set(so_far);
    const std::string to = std::move(consumers.front());
    consumers.pop_front();
    port->request(to, service, message, timeout, [self = shared_from_this()](const auto& answer) {
      const bool is_untouched =
          !answer.ok()
          && (absl::IsUnavailable(answer.status()) || absl::IsNotFound(answer.status()))
          && certainty_of(answer.status()) == certainty::not_done;
      const bool is_repeated =
          planted(bug::bus_error_repeats_message) && absl::IsNotFound(answer.status());
      if (is_untouched || is_repeated) return self->go_on(answer.status());
      self->answered.set(answer);
    });
  }
};

}  // namespace

bus::bus(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(resources::session_for_name(session, name), name, type_name),
      exchange_(std::make_shared<exchange>()) {
  exchange_->session = this->session();
  exchange_->resource = {name, std::string(type_name)};
  exchange_->port = session->direct();
}

future<std::string> bus::open(const std::string& address) const {
  if (exchange_->port == nullptr) return ready_future<std::string>(no_port());
  if (const std::string own = exchange_->own_address(); !own.empty()) {
    return ready_future<std::string>(absl::FailedPreconditionError(
        absl::StrCat("This client takes messages at ", own, " already.")));
  }
  const promise<std::string> opened{callbacks()};
  exchange_->port->open(address, [opened, here = exchange_](absl::StatusOr<std::string> bound) {
    if (bound.ok()) {
      here->port->registry().set_address(here->resource.name, *bound);
      const std::lock_guard lock{here->mutex};
      here->address = *bound;
    }
    opened.set(std::move(bound));
  });
  return opened.get_future();
}

bus_consumer bus::consume(const std::string& topic, consumer answer) const {
  return consume_async(topic, [answer = std::move(answer)](const std::string& message) {
    return ready_future<std::string>(answer(message));
  });
}

bus_consumer bus::consume_async(const std::string& topic, async_consumer answer) const {
  bus_proto::Consume op;
  op.set_topic(topic);
  auto serve = [answer = resources::kept_off_loop(callbacks(), std::move(answer)),
                of = name(),
                log = callbacks()](const std::string& message, const auto& reply) {
    resources::await_answer(
        {"A consumer", of, log.get()},
        [&] { return answer(message); },
        [reply](auto said) { reply(checked_answer(std::move(said))); });
  };
  listening service;
  if (const std::shared_ptr<direct_port> port = exchange_->port) {
    const std::string own = exchange_->own_address();
    op.set_address(own.empty() ? port->registry().address_of(name()) : own);
    const std::string service_name = exchange_->service_of(topic);
    auto gate = make_gate(exchange_->session, exchange_->resource);
    const std::uint64_t number =
        port->registry().add(*port, service_name, behind_gate(std::move(gate), std::move(serve)));
    service = listening{
        [port, service_name, number] { port->registry().remove(*port, service_name, number); }};
  }
  return {
      resources::register_for<bus_machine, bus_proto::Dismissed>(
          exchange_->session,
          exchange_->resource,
          op,
          bus_proto::StopConsuming{},
          [](std::uint64_t, std::string_view) {}),
      std::move(service)};
}

future<std::string> bus::send(
    const std::string& topic, std::string message, std::chrono::milliseconds timeout) const {
  if (exchange_->port == nullptr) return ready_future<std::string>(no_port());
  const auto sent = std::make_shared<delivery>();
  sent->port = exchange_->port;
  sent->service = exchange_->service_of(topic);
  sent->message = std::move(message);
  sent->timeout = timeout;
  sent->answered = promise<std::string>{callbacks()};
  const auto deliver = [sent, here = exchange_, topic] {
    sent->consumers = here->in_turn(topic);
    sent->go_on(absl::NotFoundError(absl::StrCat("No client consumes the topic '", topic, "'.")));
  };
  const auto as_of = changes_not_seen();
  if (!as_of) {
    deliver();
    return sent->answered.get_future();
  }
  resources::when_ready(
      routes(consistency::sequential),
      [sent, here = exchange_, as_of, deliver](const absl::StatusOr<route_list>& all) {
        if (all.ok()) {
          here->learn(*all, *as_of);
          deliver();
        } else {
          sent->answered.set(all.status());
        }
      });
  return sent->answered.get_future();
}

std::optional<std::uint64_t> bus::changes_not_seen() const {
  {
    const std::lock_guard lock{exchange_->mutex};
    if (exchange_->is_current) return std::nullopt;
    if (exchange_->news.is_active()) return exchange_->changes;
  }
  const std::weak_ptr<exchange> weak = exchange_;
  const auto note = [weak] {
    if (const auto here = weak.lock()) here->note_change();
  };
  subscription news = resources::register_for<bus_machine, bus_proto::Dismissed>(
      exchange_->session,
      exchange_->resource,
      bus_proto::Listen{},
      bus_proto::Unlisten{},
      [note](std::uint64_t, std::string_view) { note(); });
  news.on_missed(note);
  news.on_denied([note](const absl::Status&) { note(); });
  const std::lock_guard lock{exchange_->mutex};
  std::swap(exchange_->news, news);
  return exchange_->changes;
}

future<std::vector<bus_route>> bus::routes(freshness level) const {
  return query<bus_machine>(
      bus_proto::GetConsumers{}, level, resources::reading<bus_proto::Consumers>(routes_of));
}

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
// The workloads that demand less than linearizability. Their last calls wait for what is missing.
#include "sim/guest/workloads/workload.hpp"

#include <absl/strings/str_cat.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace atomix::guest {

namespace {

absl::Status still_lacks(const std::string& what, const std::set<value>& missing) {
  return absl::UnavailableError(
      absl::StrCat(
          what,
          " ",
          missing.size(),
          " of its elements, such as ",
          checker::to_text(*missing.begin())));
}

class full_set_calls final : public workload {
 public:
  using workload::workload;

  guest_call draw(prng& rng, std::size_t /*node*/) override {
    const std::string key = draw_key(rng);
    return rng.chance(1, 5) ? guest_call{"read", key} : guest_call{"add", key, fresh_value()};
  }
  answer on_ok(std::size_t /*node*/, const guest_call& call, const value& told) override {
    if (call.f == "add") {
      known_[call.key].insert(call.argument);
      return accept_confirmation(call, told);
    }
    if (is_list_of_integers(told)) known_[call.key].insert_range(*told.items());
    return accept_if(is_list_of_integers(told), told, "a list of integers");
  }
  absl::Status on_last_result(std::size_t node, const std::optional<value>& result) override {
    const std::string key = key_name(last_calls_done(node));
    std::set<value> missing = known_[key];
    for (const value& each : *result.value().items())
      missing.erase(each);
    return missing.empty() ? workload::on_last_result(node, result)
                           : still_lacks("still reads the set " + key + " without", missing);
  }

 private:
  std::map<std::string, std::set<value>> known_;  // acknowledged or read, by key
};

class total_queue_calls final : public workload {
 public:
  using workload::workload;

  guest_call draw(prng& rng, std::size_t /*node*/) override {
    const std::string key = draw_key(rng);
    return rng.chance(2, 5) ? dequeue_from(key) : guest_call{"enqueue", key, fresh_value()};
  }
  std::optional<guest_call> last_call(std::size_t node) override {
    return workload::last_call(node).transform(
        [this](const guest_call& read) { return dequeue_from(read.key); });
  }
  answer on_ok(std::size_t /*node*/, const guest_call& call, const value& told) override {
    queue& one = queues_[call.key];
    if (call.f == "enqueue") {
      if (!one.delivered.contains(call.argument)) one.waiting.insert(call.argument);
      return accept_confirmation(call, told);
    }
    --one.unanswered;
    one.waiting.erase(told);
    one.delivered.insert(told);
    return accept_if(told.is_nil() || is_integer(told), told, "an integer or null");
  }
  void on_fail(std::size_t /*node*/, const guest_call& call) override {
    if (call.f == "dequeue") --queues_[call.key].unanswered;
  }
  // An element may come back long after the crash of its consumer.
  absl::Status on_last_result(std::size_t node, const std::optional<value>& result) override {
    if (result != value{}) return absl::OkStatus();
    const std::string key = key_name(last_calls_done(node));
    const queue& one = queues_[key];
    return one.waiting.size() <= one.unanswered
               ? workload::on_last_result(node, result)
               : still_lacks(
                     "finds the queue " + key + " empty, which never delivered", one.waiting);
  }

 private:
  struct queue {
    std::set<value> waiting;  // acknowledged, and not delivered
    std::set<value> delivered;
    std::size_t unanswered = 0;  // each of these dequeues may have taken an element
  };

  guest_call dequeue_from(const std::string& key) {
    ++queues_[key].unanswered;
    return {"dequeue", key};
  }

  std::map<std::string, queue> queues_;
};

class id_calls final : public workload {
 public:
  using workload::workload;

  guest_call draw(prng& /*rng*/, std::size_t /*node*/) override { return {"generate"}; }
  std::optional<guest_call> last_call(std::size_t node) override {
    return workload::last_call(node).transform([](const auto&) { return guest_call{"generate"}; });
  }
  answer on_ok(std::size_t /*node*/, const guest_call& /*call*/, const value& told) override {
    return accept_if(!told.is_nil(), told, "an id, such as an integer or a text");
  }
};

}  // namespace

std::unique_ptr<workload> make_weak_workload(const std::string& name, std::size_t keys) {
  if (name == "set-full") return std::make_unique<full_set_calls>(keys);
  if (name == "total-queue") return std::make_unique<total_queue_calls>(keys);
  return name == "unique-ids" ? std::make_unique<id_calls>(keys) : nullptr;
}

}  // namespace atomix::guest

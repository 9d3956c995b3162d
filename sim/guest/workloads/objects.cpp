// SPDX-License-Identifier: Apache-2.0
// The workloads whose keys are linearizable objects. `counter-bounds` has the calls of `counter`.
#include "sim/guest/workloads/workload.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

namespace {

class register_calls final : public workload {
 public:
  register_calls(std::size_t keys, bool has_cas) : workload(keys), has_cas_(has_cas) {}

  guest_call draw(prng& rng, std::size_t /*node*/) override {
    const std::string key = draw_key(rng);
    const std::uint64_t kind = rng.below(5);
    if (kind < 2) return {"read", key};
    const value next = fresh_value();
    const value newest = std::exchange(newest_[key], next);
    return kind < 4 || newest.is_nil() || !has_cas_
               ? guest_call{"write", key, next}
               : guest_call{"cas", key, value::of({newest, next})};
  }
  answer on_ok(std::size_t /*node*/, const guest_call& call, const value& told) override {
    if (call.f == "write") return accept_confirmation(call, told);
    if (call.f == "cas") return accept_if(told.as<bool>() != nullptr, told, "true or false");
    return accept_if(told.is_nil() || is_integer(told), told, "an integer or null");
  }

 private:
  bool has_cas_;
  std::map<std::string, value> newest_;  // by key: what the last call wants to write
};

/// Sets and counters: both only grow.
class adding_calls final : public workload {
 public:
  adding_calls(std::size_t keys, bool is_set) : workload(keys), is_set_(is_set) {}

  guest_call draw(prng& rng, std::size_t /*node*/) override {
    const std::string key = draw_key(rng);
    return rng.chance(1, 5) ? guest_call{"read", key}
                            : guest_call{"add", key, is_set_ ? fresh_value() : 1};
  }
  answer on_ok(std::size_t /*node*/, const guest_call& call, const value& told) override {
    if (call.f == "add") return accept_confirmation(call, told);
    return is_set_ ? accept_if(is_list_of_integers(told), told, "a list of integers")
                   : accept_if(is_integer(told), told, "an integer");
  }

 private:
  bool is_set_;
};

class queue_calls final : public workload {
 public:
  using workload::workload;

  guest_call draw(prng& rng, std::size_t /*node*/) override {
    const std::string key = draw_key(rng);
    return rng.chance(2, 5) ? guest_call{"dequeue", key}
                            : guest_call{"enqueue", key, fresh_value()};
  }
  std::optional<guest_call> last_call(std::size_t node) override {
    std::optional<guest_call> call = workload::last_call(node);
    if (call) call->f = "dequeue";
    return call;
  }
  answer on_ok(std::size_t /*node*/, const guest_call& call, const value& told) override {
    if (call.f == "enqueue") return accept_confirmation(call, told);
    return accept_if(told.is_nil() || is_integer(told), told, "an integer or null");
  }
  absl::Status on_last_result(std::size_t node, const std::optional<value>& result) override {
    return result == value{} ? workload::on_last_result(node, result) : absl::OkStatus();
  }
};

/// A node that may hold a lock releases it next.
class lock_calls final : public workload {
 public:
  using workload::workload;

  guest_call draw(prng& rng, std::size_t node) override { return next_call(node, draw_key(rng)); }
  std::optional<guest_call> last_call(std::size_t node) override {
    const std::size_t done = last_calls_done(node);
    return done < keys() || held_.contains(node) ? std::optional{next_call(node, key_name(done))}
                                                 : std::nullopt;
  }
  answer on_ok(std::size_t node, const guest_call& call, const value& told) override {
    if (told.as<bool>() == nullptr) return absl::InvalidArgumentError("true or false");
    if (call.f == "release" || told == value{false}) held_.erase(node);
    return told == value{true} ? std::optional{value{}} : std::nullopt;
  }
  absl::Status on_last_result(std::size_t node, const std::optional<value>& result) override {
    return held_.contains(node) ? workload::on_last_result(node, result) : absl::OkStatus();
  }
  void on_fail(std::size_t node, const guest_call& call) override {
    if (call.f == "acquire") held_.erase(node);
  }
  std::optional<guest_call> on_end(std::size_t node) override {
    return held_.contains(node) ? std::optional{guest_call{"release", held_[node]}} : std::nullopt;
  }
  [[nodiscard]] std::optional<std::string> doubt() const override {
    if (nodes() > 1) return std::nullopt;
    return "only one node makes the calls of the workload lock, so no node competes with it. Give "
           "its role a count of 2 or more";
  }

 private:
  guest_call next_call(std::size_t node, const std::string& wanted) {
    const auto [held, is_new] = held_.try_emplace(node, wanted);
    return {is_new ? "acquire" : "release", held->second};
  }

  std::map<std::size_t, std::string> held_;  // by node: the key that it may hold
};

}  // namespace

std::unique_ptr<workload> make_object_workload(const std::string& name, std::size_t keys) {
  if (name.starts_with("register"))
    return std::make_unique<register_calls>(keys, name == "register");
  if (name == "queue") return std::make_unique<queue_calls>(keys);
  if (name == "lock") return std::make_unique<lock_calls>(keys);
  return std::make_unique<adding_calls>(keys, name == "set");
}

}  // namespace atomix::guest

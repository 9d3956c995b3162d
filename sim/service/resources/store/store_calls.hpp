// SPDX-License-Identifier: Apache-2.0
/// \file The generator for stores. A call of one operation states it and its result. A call of
/// several makes a claim about the store's revisions, unless the store may be deleted.
#pragma once

#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/store/store_draws.hpp"
#include "sim/service/resources/store/watch_check.hpp"

#include "resources/store/machine.hpp"
#include "resources/store/remote.hpp"
#include "resources/store/store.hpp"

#include <array>

namespace atomix {

/// As the text of its message.
template <class V>
std::string fields_of(const store_entry<V>& e) {
  return sim::text_of_all(e.key, e.created, e.modified, e.version, e.value, e.lease);
}

}  // namespace atomix

namespace atomix::sim {

class store_calls final : public calls_of<atomix::store<>, resources::store::machine> {
 public:
  using calls_of::calls_of;

 private:
  /// For the handle, and as the messages must have it.
  struct drawn_keys {
    key_range range;
    std::string key;
    std::string range_end;

    template <class Request>
    [[nodiscard]] Request as() const {
      Request request;
      request.set_key(key);
      request.set_range_end(range_end);
      return request;
    }
  };

  struct checked_watch {
    drawn_keys keys{key_range::prefix("a"), "a", "b"};
    std::shared_ptr<watch_check> check = nullptr;
    bool reports_progress = false;
    store_watch running = {};

    [[nodiscard]] bool is_behind(store_revision goal) const {
      if (running.ended().is_ready()) return false;
      return reports_progress ? check->through() < goal : !running.ready().is_ready();
    }
  };

  void call(prng& rng) override;
  void unbind() override;
  void look() override;
  void stop_all();

  [[nodiscard]] static std::string draw_key(prng& rng);
  [[nodiscard]] static drawn_keys draw_keys(prng& rng);
  [[nodiscard]] store_revision draw_revision(prng& rng) const;
  [[nodiscard]] resources::store::remote raw() const { return {monitor(), parts().resource}; }
  void expect(bool holds, const std::string& otherwise) const;
  void claim(const std::string& subject, fault_finder find_fault) const;

  // The writes are defined in call_generator.cpp.
  void set_tiny_limits(prng& rng);
  void send_raw(prng& rng);
  void use_copy(prng& rng);
  void put(prng& rng);
  void remove_keys(prng& rng);
  void transact(prng& rng);
  void add_condition(prng& rng, store_txn<>& to, store_proto::Compare& wanted);
  void add_step(prng& rng, store_txn<>& to, store_proto::Step& wanted);
  void update(prng& rng);
  [[nodiscard]] future<std::optional<std::string>> update_after(
      const std::string& key, bool removes, const std::shared_ptr<bool>& may_run);
  void maintain(prng& rng);

  // These are defined in store_calls_reads.cpp.
  /// Returns the result of `make`, whose first operation must be a query at that level.
  template <class Make>
  auto reading_at(consistency level, Make make);
  void read(prng& rng);
  template <class T, class Show>
  void check_read(const future<T>& call, const store_proto::Range& asked, Show text_of_answer);
  void read_history(prng& rng);
  void watch(prng& rng);
  void use_mirror(prng& rng);
  void read_mirror(const std::optional<drawn_keys>& part);

  // These are defined in store_calls_leases.cpp.
  void use_lease(prng& rng);
  [[nodiscard]] inspection<store_lease> keep(std::chrono::milliseconds ttl);
  void grant(prng& rng, std::chrono::milliseconds ttl);
  void revoke();
  void list_leases(freshness level);

  bool is_configured_ = false;
  store_revision seen_ = 1;
  std::uint64_t values_ = 0;  // counts values, so that each write has its own
  std::optional<store_revision> goal_;
  unsigned copy_ = 0;  // the number of the store that gets imports
  lease_id lease_ = 0;
  store_lease kept_;
  std::shared_ptr<belief> belief_;  // the belief in that lease
  std::array<checked_watch, 2> watches_;
  std::optional<store_mirror<>> mirror_;
  drawn_keys mirrored_{key_range::prefix("a"), "a", "b"};
  store_revision mirrored_revision_ = 0;
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
// Calls that take several operations are compared with a read in one piece, at the same revision.
// The specification checks that read, and each single operation.
#include "sim/resources/calls_of.hpp"
#include "sim/resources/resource_type.hpp"
#include "sim/resources/store/specified_keys.hpp"
#include "sim/resources/store/watch_check.hpp"

#include "resources/store/conversions.hpp"
#include "resources/store/machine.hpp"
#include "resources/store/remote.hpp"
#include "resources/store/store.hpp"

namespace atomix::sim {
namespace {

class store_calls final : public calls_of<atomix::store<>, resources::store::machine> {
 public:
  using calls_of::calls_of;

 private:
  using any_store = atomix::store<>;

  void call(prng& chance) override {
    if (!std::exchange(is_configured_, true) || chance.chance(1, 24)) return configure(chance);
    switch (chance.below(10)) {
      case 0:
      case 1:
        return put(chance);
      case 2:
      case 3:
        return transact(chance);
      case 4:
        return chance.chance(1, 2) ? remove_keys(chance) : count_up();
      case 5:
        return read(chance);
      case 6:
        return chance.chance(2, 3) ? watch(chance) : use_mirror(chance);
      case 7:
        return chance.chance(1, 3) ? compact(chance) : read(chance);
      default:
        return use_lease(chance);
    }
  }

  void unbind() override {
    stop_all();
    calls_of::unbind();
  }
  // A watch that has not ended must catch up.
  void look() override {
    belief_.reset();
    kept_ = {};
    mirror_.reset();
    look_at(it().usage(consistency::atomic), "a watch is behind", [this](const store_usage& now) {
      if (!goal_) goal_ = now.revision;
      if (!has_everything() && !watch_.ended().is_ready() && watched_->state().revision < *goal_)
        return false;
      stop_all();
      return true;
    });
  }
  void stop_all() {
    watch_ = {};
    mirror_.reset();
    belief_.reset();
    kept_ = {};
  }

  [[nodiscard]] static std::string draw_key(prng& chance) {
    constexpr const char* keys[] = {"a", "a/1", "a/2", "a/3", "b", "\xff"};
    return keys[chance.below(std::size(keys))];
  }
  [[nodiscard]] static key_range draw_range(prng& chance) {
    const std::string key = draw_key(chance);
    const key_range all[] = {
        key,
        key_range::prefix(key),
        key_range::prefix("a"),
        key_range::all(),
        key_range::between(key, draw_key(chance))};
    return all[chance.below(std::size(all))];
  }
  [[nodiscard]] store_revision draw_revision(prng& chance) const {
    return std::max<store_revision>(1, seen_ + 1 - static_cast<store_revision>(chance.below(8)));
  }
  [[nodiscard]] resources::store::remote raw() const { return {monitor(), parts().resource}; }
  // Where the store may be deleted, a revision may have two meanings.
  void expect(bool holds, const std::string& otherwise) const {
    if (!holds && !has_everything()) by().report("handles", parts().resource + ": " + otherwise);
  }

  void configure(prng& chance) {
    store_proto::Configure op;
    op.set_history_bytes(chance.chance(1, 4) ? 600 : 6'000);
    op.set_quota_bytes(chance.chance(1, 8) ? 1'000 : 8'000);
    op.set_keys_max(chance.chance(1, 8) ? 2 : 100);
    op.set_slice_keys_max(chance.chance(1, 4) ? 100 : chance.between(1, 3));
    by().call_began();
    raw().patient().command<store_proto::Usage>(
        op, [this](const auto& reply) { by().call_ended(reply.status()); });
  }

  void put(prng& chance) {
    const std::string key = draw_key(chance);
    const std::string value = draw_text(chance);
    const lease_id lease = chance.chance(1, 2) ? lease_ : 0;
    command<store_proto::Put>(key, value, lease, false, false, false)
        .gives<store_proto::PutResult>([](const auto& r) { return as_text(r.header().revision()); })
        .from<store_revision>(
            it().put(key, value, lease), [this](const auto& at) { seen_ = at.value_or(seen_); });
  }

  void remove_keys(prng& chance) {
    const bool is_one = chance.chance(2, 3);
    const std::string key = is_one ? draw_key(chance) : "a/";
    command<store_proto::Remove>(key, is_one ? "" : "a0", false)
        .gives<store_proto::RemoveResult>([](const auto& r) { return as_text(r.deleted()); })
        .from(it().remove(is_one ? key : key_range::prefix(key)));
  }

  // Both branches first read the key, which shows whether the condition held.
  void transact(prng& chance) {
    const std::string key = draw_key(chance);
    const std::string value = draw_text(chance);
    const store_revision bound = draw_revision(chance);
    const stored_key is{key};
    const store_condition conditions[] = {
        is.exists(),
        is.value() != value,
        is.modified() < bound,
        is.created() > bound,
        is.lease() == 0};
    const std::size_t which = chance.below(std::size(conditions));
    store_txn<> txn = it().txn().when(conditions[which]).then().get(key).otherwise().get(key);
    txn.then().put("a/1", value).put("a/2", value).get("a/2").otherwise();
    chance.chance(1, 2) ? txn.remove(draw_range(chance)) : txn.put(draw_key(chance), value);
    wait_for<txn_result<>>(txn.commit(), [=, this](const auto& done) {
      if (!done.ok()) return;
      seen_ = done->revision;
      const any_store::entry e = done->reads.at(0).empty() ? any_store::entry{} : done->reads[0][0];
      const bool holds[] = {
          e.version > 0,
          e.version > 0 && e.value != value,
          bound > e.modified,
          e.created > bound,
          e.lease == 0};
      expect(done->succeeded == holds[which], "a transaction took the wrong branch");
      expect(
          !done->succeeded || done->reads.at(1).at(0).value == value,
          "a transaction did not see its own put");
    });
  }

  // Only this writes the key, so its value is its version.
  void count_up() {
    const atomix::store<std::int64_t> numbers{monitor(), parts().resource};
    wait_for(numbers.update("n", [](const auto& n) { return n.value_or(0) + 1; }));
    wait_for<std::optional<store_entry<std::int64_t>>>(numbers.get("n"), [this](const auto& found) {
      if (found.ok() && *found) expect((*found)->value == (*found)->version, "an update was lost");
    });
  }

  void read(prng& chance) {
    const key_range keys = draw_range(chance);
    const read_options how{
        chance.chance(1, 4) ? draw_revision(chance) : 0,
        chance.chance(1, 4) ? chance.below(3) : 0,
        draw_level(chance)};
    wait_for<store_range<>>(it().range(keys, how), [=, this](const auto& found) {
      if (found.ok()) compare("a range", keys, *found, how.limit);
    });
    if (chance.chance(1, 2)) put(chance);  // between the slices
  }

  void compare(
      const char* what, const key_range& keys, const store_range<>& seen, std::uint64_t limit = 0) {
    if (!is_bound() || has_everything()) return;
    store_proto::Txn txn;
    auto& whole = *txn.add_success()->mutable_request_range() =
        resources::store::request_for<store_proto::Range>(keys);
    whole.set_revision(seen.revision);
    whole.set_limit(static_cast<std::int64_t>(limit));
    raw().query<store_proto::TxnResult>(txn, consistency::atomic, [=, this](auto reply) {
      if (!reply.ok()) return;
      auto& wanted = *reply->mutable_responses(0)->mutable_response_range();
      expect(
          wanted.more() == seen.more && resources::store::take_entries(wanted) == seen.entries,
          absl::StrCat(what, " differs from the store at revision ", seen.revision));
    });
  }

  void watch(prng& chance) {
    const key_range keys = draw_range(chance);
    if (!watch_.ended().is_ready() && chance.chance(2, 3)) {
      compare("the state that a watch has led to", watched_keys_, watched_->state());
      return wait_for(it().history(keys, chance.chance(1, 4) ? 0 : draw_revision(chance)));
    }
    wait_for<store_range<>>(
        it().range(keys, {draw_revision(chance)}), [=, this](const auto& start) {
          if (start.ok() && is_bound()) watch_from(keys, *start);
        });
  }

  void watch_from(const key_range& keys, const store_range<>& start) {
    const auto check = watched_ = std::make_shared<watch_check>(start);
    watched_keys_ = keys;
    const auto report = [this](const std::string& wrong) {
      expect(wrong.empty(), "a watch " + wrong);
    };
    const auto on_progress = [=](store_revision through) {
      report(check->on_progress(through));
    };
    watch_ = it().watch(
        keys,
        [=](const auto& events) { report(check->on_events(events)); },
        {start.revision + 1, true, on_progress});
    watch_.ended().then([this](const absl::Status& why) {
      expect(
          !resources::store::is_outage(why) && !is_too_many_at_once(why),
          "a watch did not resume: " + why.ToString());
    });
  }

  void use_mirror(prng& chance) {
    const key_range keys = key_range::prefix("a");
    if (!mirror_) mirror_ = it().mirror(keys);
    if (const auto copy = mirror_->range(); copy.ok()) compare("a mirror", keys, *copy);
    if (chance.chance(1, 4)) mirror_.reset();
    wait_for(it().count(draw_range(chance)));
  }

  void compact(prng& chance) {
    const store_revision revision = draw_revision(chance);
    if (chance.chance(1, 8))
      return wait_for(command<store_proto::Skip>(revision + 9).made(it().skip_to(revision + 9)));
    wait_for(command<store_proto::Compact>(revision).made(it().compact(revision)));
  }

  [[nodiscard]] static std::string name_of(lease_id id) { return absl::StrCat("lease ", id); }

  [[nodiscard]] inspection<store_lease> keep(std::chrono::milliseconds ttl) {
    const sim_duration lifetime = static_cast<std::uint64_t>(ttl.count()) * millisecond;
    return [this, lifetime, asked = beliefs().now()](const absl::StatusOr<store_lease>& made) {
      if (!made.ok() || !is_bound()) return;
      lease_ = (kept_ = *made).id();
      const std::string name = name_of(lease_);
      belief_ = believe(
          kept_.lost(), {.asked = asked, .item = name, .revoked_as = name, .lifetime = lifetime});
    };
  }

  void list_leases(freshness level) {
    const bool is_atomic = level ? level == consistency::atomic : !has_everything();
    const call_moment asked = beliefs().now();
    wait_for<std::vector<lease_info>>(it().leases(level), [=, this](const auto& all) {
      if (!all.ok() || !is_atomic) return;
      std::vector<std::string> names;
      for (const lease_info& each : *all)
        names.push_back(name_of(each.id));
      beliefs().check_items(names, asked, parts().client);
    });
  }

  void use_lease(prng& chance) {
    const std::chrono::milliseconds ttl{chance.between(300, 3'000)};
    switch (chance.below(7)) {
      case 0:
        return wait_for<store_lease>(
            command<store_proto::Grant>(0, ttl).made(it().keep_lease(ttl)), keep(ttl));
      case 1:
        return wait_for<store_lease>(
            command<store_proto::Grant>(0, 0).made(it().session_lease()), keep({}));
      case 2:
        return wait_for<lease_id>(
            command<store_proto::Grant>(0, ttl).made(it().grant(ttl)),
            [this](const auto& id) { lease_ = id.value_or(0); });
      case 3:
        return wait_for(it().renew(lease_));
      case 4:
        return wait_for(noted(
            command<store_proto::Revoke>(lease_).made(it().revoke(lease_)),
            beliefs().begin_revocation(name_of(lease_))));
      case 5:
        return list_leases(draw_level(chance));
      default:
        return wait_for(command<store_proto::TimeToLive>(lease_, true).made(it().lease(lease_)));
    }
  }

  bool is_configured_ = false;
  store_revision seen_ = 1;
  std::optional<store_revision> goal_;
  lease_id lease_ = 0;
  store_lease kept_;
  std::shared_ptr<belief> belief_;  // in that lease
  key_range watched_keys_ = key_range::all();
  std::shared_ptr<watch_check> watched_;
  store_watch watch_;
  std::optional<store_mirror<>> mirror_;
};

}  // namespace

std::unique_ptr<call_generator> generate_store_calls(const generator_parts& parts) {
  return std::make_unique<store_calls>(parts);
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/import/store_copy.hpp"

#include "resources/store/requests.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

namespace atomix::tools::etcd_import {
namespace {

// An etcd that was restored may have another value at the same revision.
bool is_same(const kv::Entry& a, const kv::Entry& b) {
  return a.mod_revision() == b.mod_revision() && a.create_revision() == b.create_revision()
         && a.version() == b.version() && a.lease() == b.lease() && a.value() == b.value();
}

const kv::Entry* find(const entry_list& sorted, const std::string& key) {
  const auto found = std::ranges::lower_bound(sorted, key, {}, &kv::Entry::key);
  return found != sorted.end() && found->key() == key ? &*found : nullptr;
}

class store_copy {
 public:
  store_copy(etcd_source& from, import_target& to, const kv::Usage& before, bool catches_up)
      : from_(from),
        to_(to),
        lease_keys_max_(before.limits().keys_max()),
        catches_up_(catches_up) {}

  absl::StatusOr<copy_counts> run() {
    const auto old = to_.leases();
    if (!old.ok()) return old.status();
    for (const kv::Leases::Lease& each : old->leases())
      unseen_leases_.insert(each.id());
    for (const std::int64_t id : from_.lease_ids())
      if (absl::Status added = add_lease(id); !added.ok()) return added;
    for (bool is_done = false; !is_done;) {
      const absl::StatusOr<bool> has_more = copy_page();
      if (!has_more.ok()) return has_more.status();
      is_done = !*has_more;
    }
    for (const std::int64_t id : catches_up_ ? unseen_leases_ : std::set<std::int64_t>{})
      if (absl::Status removed = to_.add_lease(id, 0); !removed.ok()) return removed;
    return counts_;
  }

 private:
  // A lease may have ended after the revision of the source. It gets one second, so that its keys
  // are removed in the usual way.
  absl::Status add_lease(std::int64_t id) {
    constexpr auto seconds_max = static_cast<std::int64_t>(resources::store::lease_ms_max / 1'000);
    if (id == 0 || !seen_leases_.insert(id).second) return absl::OkStatus();
    unseen_leases_.erase(id);
    const absl::StatusOr<std::int64_t> granted = from_.seconds_of(id);
    if (!granted.ok()) return granted.status();
    show_progress();
    const std::int64_t seconds = std::clamp<std::int64_t>(*granted, 1, seconds_max);
    return to_.add_lease(id, static_cast<std::uint64_t>(seconds) * 1'000);
  }

  // The store would refuse the whole part, and not say for which key.
  absl::Status prepare_for(const kv::Entry& entry) {
    constexpr std::size_t shown_bytes = 200;
    if (entry.ByteSizeLong() >= value_bytes_max) {
      return absl::OutOfRangeError(
          absl::Substitute(
              "The key '$0' has more than the 4 MiB that a store takes. Remove it from etcd.",
              entry.key().substr(0, shown_bytes)));
    }
    if (entry.lease() != 0 && ++keys_by_lease_[entry.lease()] > lease_keys_max_) {
      return absl::OutOfRangeError(
          absl::Substitute(
              "The lease $0 has more than the $1 keys that a store takes. Revoke it at etcd, or "
              "spread its keys.",
              absl::Hex(entry.lease()),
              lease_keys_max_));
    }
    return add_lease(entry.lease());
  }

  // Returns false at the end of both lists of keys.
  absl::StatusOr<bool> copy_page() {
    absl::StatusOr<entry_list> page = from_.next_page();
    if (!page.ok()) return page.status();
    const auto old =
        to_.old_entries(page->empty() ? std::nullopt : std::optional{page->back().key()});
    if (!old.ok()) return old.status();
    const bool has_more = !page->empty() || !old->empty();
    read_ += page->size();
    for (const kv::Entry& each : *page)
      if (absl::Status ready = prepare_for(each); !ready.ok()) return ready;
    for (kv::Entry& each : changes_between(*old, *std::move(page)))
      if (absl::Status added = to_.add(std::move(each)); !added.ok()) return added;
    show_progress();
    return has_more;
  }

  entry_list changes_between(const entry_list& old, entry_list page) {
    entry_list removals;
    for (const kv::Entry& each : old)
      if (find(page, each.key()) == nullptr) removals.emplace_back().set_key(each.key());
    counts_.surplus += removals.size();
    std::erase_if(page, [&](const kv::Entry& each) {
      const kv::Entry* const present = catches_up_ ? find(old, each.key()) : nullptr;
      return present != nullptr && is_same(*present, each);
    });
    counts_.written += page.size();
    if (catches_up_) std::ranges::move(removals, std::back_inserter(page));
    std::ranges::sort(page, {}, &kv::Entry::key);
    return page;
  }

  void show_progress() {
    const auto now = std::chrono::steady_clock::now();
    if (now < shown_ + std::chrono::seconds{5}) return;
    shown_ = now;
    say(absl::StrCat(
        "read ", seen_leases_.size(), " leases, and ", read_, " of ", from_.key_count(), " keys."));
  }

  etcd_source& from_;
  import_target& to_;
  const std::uint64_t lease_keys_max_;
  const bool catches_up_;
  std::map<std::int64_t, std::uint64_t> keys_by_lease_;
  std::set<std::int64_t> unseen_leases_;  // of the store; the source has not shown them yet
  std::set<std::int64_t> seen_leases_;    // of the source
  std::uint64_t read_ = 0;
  copy_counts counts_;
  std::chrono::steady_clock::time_point shown_ = std::chrono::steady_clock::now();
};

}  // namespace

absl::StatusOr<copy_counts> copy_store(
    etcd_source& from, import_target& to, const kv::Usage& before, bool catches_up) {
  return store_copy{from, to, before, catches_up}.run();
}

}  // namespace atomix::tools::etcd_import

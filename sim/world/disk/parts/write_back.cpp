// SPDX-License-Identifier: Apache-2.0
#include "sim/world/disk/parts/write_back.hpp"

#include "sim/world/disk/parts/covered_changes.hpp"
#include "sim/world/disk/parts/inode_tree.hpp"
#include "sim/world/disk/parts/power_cut.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <bit>
#include <set>
#include <span>
#include <utility>

namespace atomix::sim::disk_parts {
namespace {

void apply_data(pages& to, const operation& change) {
  if (change.kind == operation_kind::truncate) {
    to.truncate(change.offset);
  } else {
    to.write(change.offset, change.data);
  }
}

/// Marks the writes up to `end` that no earlier sync covers as clean, although they never reached
/// the media.
void abandon_unsynced(inode& file, std::size_t end) {
  for (std::size_t i = file.synced; i < end; ++i)
    file.unsynced[i].abandoned = true;
}

/// A journal keeps a truncation whose sync has failed, and the next sync commits it. If it stayed
/// unsynced, a power cut would apply it after later writes that are durable.
void recover_truncations(inode& file) {
  for (operation& change : std::span{file.unsynced}.first(file.synced))
    if (change.kind == operation_kind::truncate) change.abandoned = false;
}

bool changes_size(const inode& file) {
  return std::ranges::any_of(file.unsynced, [&file](const auto& change) {
    return change.kind == operation_kind::truncate
           || change.offset + change.data.size() > file.media.size();
  });
}

/// Linux writes old changes back by itself. The model does so only for a file that is overwritten
/// again and again, so that memory follows the size of the files. Rare sums keep the cost linear.
void write_back_old_changes(inode& file) {
  constexpr std::size_t spare_bytes = 32U << 20U;
  const std::size_t count = file.unsynced.size();
  if (!std::has_single_bit(count)) return;
  std::size_t bytes = 0;
  for (const operation& change : file.unsynced)
    bytes += change.data.size();
  if (bytes > spare_bytes + 2 * file.cache.size()) file.synced = std::max(file.synced, count / 2);
}

}  // namespace

const operation& write_back::add(operation done) {
  done.sequence = ++sequence_;
  done.replaces = done.to.found != nullptr;
  done.from.found = done.to.found = nullptr;
  if (done.moves_directory()) note_move(done.target);
  return in_flight_.emplace_back(std::move(done));
}

void write_back::note_move(const inode_ref& directory) {
  std::erase_if(moved_directories_, [&directory](const inode_ref& each) {
    return each == directory || each.use_count() == 1;
  });
  moved_directories_.push_back(directory);
}

bool write_back::is_writing(const inode_ref& file) const {
  return std::any_of(in_flight_.rbegin(), in_flight_.rend(), [&file](const operation& each) {
    return each.kind == operation_kind::write && each.target == file;
  });
}

std::string write_back::describe_work(std::size_t count) const {
  constexpr const char* verbs[] = {
      "write", "truncate", "sync", "fail to sync", "create", "rename", "remove", "sync"};
  std::string text;
  std::string last;
  const auto work = std::span{in_flight_}.last(count);
  for (auto next = work.begin(); next != work.end();) {
    const operation& each = *next;
    const auto renamed = std::find_if(next++, work.end(), [&each](const operation& later) {
      return later.kind == operation_kind::rename && later.target == each.target;
    });
    const std::string& name = renamed == work.end() ? each.target->path : renamed->from.path;
    const std::string& path = each.kind == operation_kind::remove ? each.from.path : name;
    std::string words =
        absl::StrCat(verbs[static_cast<std::size_t>(each.kind)], " ", path.empty() ? "/" : path);
    if (each.kind == operation_kind::rename) absl::StrAppend(&words, " to ", each.to.path);
    if (words != last) absl::StrAppend(&text, text.empty() ? "" : ", ", words);
    last = std::move(words);
  }
  return text;
}

void write_back::complete_syncs() {
  carry_out(in_flight_.size(), true);
}

void write_back::kill(disk_counts& counts) {
  // A sync during which the process died must not count as completed.
  std::size_t count = in_flight_.size();
  while (count > 0 && is_sync(in_flight_[count - 1].kind))
    --count;
  counts.cut_off += in_flight_.size() - count;
  carry_out(count, false);
}

void write_back::crash(const inode_ref& root, prng& rng, disk_counts& counts) {
  const auto happened = static_cast<std::size_t>(rng.below(in_flight_.size() + 1));
  counts.cut_off += in_flight_.size() - happened;
  carry_out(happened, false);
  power_cut cut{model_, rng, counts};
  if (model_ == disk_model::ext4) {
    const std::uint64_t ends[] = {committed_, sequence_, rng.between(committed_, sequence_)};
    commit_journal_up_to(ends[rng.below(3)]);
    settle_files(false);
  } else {
    cut.keep_some_names(unsynced_names_);
  }
  unsynced_names_.clear();
  cut.empty_cache(root, committed_);
  committed_ = sequence_;
}

void write_back::touch(const inode_ref& file) {
  if (!std::exchange(file->touched, true)) touched_.push_back(file);
}

/// Applies the first `count` operations in flight, and drops the rest. `all_of_it` says that there
/// is no rest, so the cache already shows the resulting state.
void write_back::carry_out(std::size_t count, bool all_of_it) {
  const bool has_journal = model_ == disk_model::ext4;
  for (std::size_t i = 0; i < count; ++i) {
    operation& done = in_flight_[i];
    inode* file = done.target.get();
    const std::uint64_t last_covered = std::min(done.sequence, done.scope.last_change);
    switch (done.kind) {
      case operation_kind::write:
      case operation_kind::truncate:
        touch(done.target);
        if (!all_of_it && file->unsynced.empty()) file->settled = file->media;
        if (!all_of_it) apply_data(file->settled, done);
        file->unsynced.push_back(std::move(done));
        file->unsynced.back().target = nullptr;  // a reference to its own file would never be freed
        write_back_old_changes(*file);
        break;
      case operation_kind::sync:
        // As fdatasync does, an overwrite leaves other files' changes in the journal.
        if (has_journal) commit_journal_up_to(changes_size(*file) ? last_covered : file->named_at);
        file->synced = gather_covered(*file, done.scope, has_journal);
        if (has_journal) recover_truncations(*file);
        touch(done.target);
        break;
      case operation_kind::failed_sync:
        abandon_unsynced(*file, gather_covered(*file, done.scope, has_journal));
        break;
      case operation_kind::create:
      case operation_kind::rename:
      case operation_kind::remove:
        file->named_at = done.sequence;
        unsynced_names_.push_back(std::move(done));
        break;
      case operation_kind::sync_directory:
        has_journal ? commit_journal_up_to(last_covered) : settle_names(done.target, last_covered);
        break;
    }
  }
  in_flight_.clear();
  settle_files(all_of_it);
}

void write_back::settle_files(bool all_of_it) {
  const auto covers = [](const operation& o) {
    return !o.abandoned;
  };
  for (const inode_ref& file : std::exchange(touched_, {})) {
    file->touched = false;
    auto& waiting = file->unsynced;
    const auto end = waiting.begin() + static_cast<std::ptrdiff_t>(std::exchange(file->synced, 0));
    if (all_of_it && end == waiting.end() && std::all_of(waiting.begin(), end, covers)) {
      file->media = file->cache;  // shares the pages: nothing is copied
      waiting.clear();
      continue;
    }
    for (auto o = waiting.begin(); o != end; ++o) {
      if (covers(*o)) apply_data(file->media, *o);
    }
    waiting.erase(std::remove_if(waiting.begin(), end, covers), end);
    if (all_of_it) file->settled = file->cache;
  }
}

// A rename is atomic, so the sync of either directory settles all of it. That needs the earlier
// changes of its two names too. Directories move in order, or one could end up inside itself.
void write_back::settle_names(const inode_ref& directory, std::uint64_t last_covered) {
  std::set<std::pair<const inode*, std::string_view>> needed;  // only looked up
  bool moves_directory = false;
  std::vector<bool> is_due(unsynced_names_.size());
  for (std::size_t i = is_due.size(); i-- > 0;) {
    const operation& change = unsynced_names_[i];
    if (change.sequence > last_covered) continue;
    const auto is_needed = [&](const place& at) {
      return at.directory == directory || needed.contains({at.directory.get(), at.name()});
    };
    is_due[i] = is_needed(change.from) || is_needed(change.to)
                || (moves_directory && change.moves_directory());
    if (!is_due[i]) continue;
    moves_directory = moves_directory || change.moves_directory();
    for (const place* at : {&change.from, &change.to}) {
      if (at->directory != nullptr && at->directory != directory)
        needed.emplace(at->directory.get(), at->name());
    }
  }
  std::vector<operation> left;
  for (std::size_t i = 0; i < is_due.size(); ++i) {
    if (is_due[i]) change_names(unsynced_names_[i], on_media);
    if (!is_due[i]) left.push_back(std::move(unsynced_names_[i]));
  }
  unsynced_names_ = std::move(left);
}

void write_back::commit_journal_up_to(std::uint64_t sequence) {
  committed_ = std::max(committed_, sequence);
  auto change = unsynced_names_.begin();
  for (; change != unsynced_names_.end() && change->sequence <= committed_; ++change) {
    change_names(*change, on_media);
    if (!change->replaces) continue;
    // ext4's option auto_da_alloc writes the data of such a file first.
    inode& file = *change->target;
    while (file.synced < file.unsynced.size()
           && file.unsynced[file.synced].sequence < change->sequence)
      ++file.synced;
    touch(change->target);
  }
  unsynced_names_.erase(unsynced_names_.begin(), change);
}

void write_back::commit_journal() {
  complete_syncs();
  commit_journal_up_to(sequence_);
  settle_files(true);
}

void write_back::swap_changes(write_back& other) {
  std::swap(*this, other);
  std::swap(model_, other.model_);
}

std::vector<inode_ref*> write_back::references() {
  std::vector<inode_ref*> all;
  for (auto* changes : {&unsynced_names_, &in_flight_}) {
    for (operation& each : *changes)
      all.insert(all.end(), {&each.target, &each.from.directory, &each.to.directory});
  }
  for (inode_ref& each : moved_directories_)
    all.push_back(&each);
  return all;
}

void write_back::empty_moved_directories() {
  for (const inode_ref& each : moved_directories_) {
    each->entries.clear();
    each->durable_entries.clear();
  }
}

}  // namespace atomix::sim::disk_parts

// SPDX-License-Identifier: Apache-2.0
// Decides which changes become durable.
#include "sim/disk/disk_operation.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::sim {
namespace {

template <class Operation>
void apply_data(pages& to, const Operation& change) {
  if (change.kind == operation_kind::truncate) {
    to.truncate(change.offset);
  } else {
    to.write(change.offset, change.data);
  }
}

/// Marks all writes that no earlier sync covers as clean, although they never reached the media.
template <class Inode>
void abandon_unsynced(Inode& file) {
  for (std::size_t i = file.synced; i < file.unsynced.size(); ++i)
    file.unsynced[i].abandoned = true;
}

template <class Inode>
bool changes_size(const Inode& file) {
  return std::ranges::any_of(file.unsynced, [&file](const auto& change) {
    return change.kind == operation_kind::truncate
           || change.offset + change.data.size() > file.media.size();
  });
}

}  // namespace

void disk::complete_syncs() {
  carry_out(in_flight_.size(), true);
}

void disk::kill() {
  // A sync during which the process died must not count as completed.
  std::size_t count = in_flight_.size();
  while (count > 0 && is_sync(in_flight_[count - 1].kind))
    --count;
  counts_.cut_off += in_flight_.size() - count;
  carry_out(count, false);
  end_process();
}

void disk::touch(const inode_ref& file) {
  if (!std::exchange(file->touched, true)) touched_.push_back(file);
}

/// Applies the first `count` operations in flight, and drops the rest. `all_of_it` says that there
/// is no rest, so the cache already shows the resulting state.
void disk::carry_out(std::size_t count, bool all_of_it) {
  ++media_version_;
  const bool has_journal = model_ == disk_model::ext4;
  for (std::size_t i = 0; i < count; ++i) {
    operation& done = in_flight_[i];
    inode* file = done.target.get();
    switch (done.kind) {
      case operation_kind::write:
      case operation_kind::truncate:
        touch(done.target);
        if (!all_of_it && file->unsynced.empty()) file->settled = file->media;
        if (!all_of_it) apply_data(file->settled, done);
        file->unsynced.push_back(std::move(done));
        file->unsynced.back().target = nullptr;  // a reference to its own file would never be freed
        break;
      case operation_kind::sync:
        // As fdatasync does, an overwrite leaves other files' changes in the journal.
        if (has_journal) commit_journal_up_to(changes_size(*file) ? done.sequence : file->named_at);
        file->synced = file->unsynced.size();
        touch(done.target);
        break;
      case operation_kind::failed_sync:
        abandon_unsynced(*file);
        break;
      case operation_kind::create:
      case operation_kind::rename:
      case operation_kind::remove:
        file->named_at = done.sequence;
        unsynced_names_.push_back(std::move(done));
        break;
      case operation_kind::sync_directory:
        has_journal ? commit_journal_up_to(done.sequence) : settle_names(done.target);
        break;
    }
  }
  in_flight_.clear();
  settle_files(all_of_it);
}

void disk::settle_files(bool all_of_it) {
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

// A rename is atomic, so the sync of either folder settles all of it. That needs the earlier
// changes of its two names too. Folders move in order, or one could end up inside itself.
void disk::settle_names(const inode_ref& folder) {
  std::set<std::pair<const inode*, std::string_view>> needed;  // only looked up
  bool moves_folder = false;
  std::vector<bool> is_due(unsynced_names_.size());
  for (std::size_t i = is_due.size(); i-- > 0;) {
    const operation& change = unsynced_names_[i];
    const auto is_needed = [&](const place& at) {
      return at.folder == folder || needed.contains({at.folder.get(), at.name()});
    };
    is_due[i] =
        is_needed(change.from) || is_needed(change.to) || (moves_folder && change.moves_folder());
    if (!is_due[i]) continue;
    moves_folder = moves_folder || change.moves_folder();
    for (const place* at : {&change.from, &change.to}) {
      if (at->folder != nullptr && at->folder != folder)
        needed.emplace(at->folder.get(), at->name());
    }
  }
  std::vector<operation> left;
  for (std::size_t i = 0; i < is_due.size(); ++i) {
    if (is_due[i]) apply(unsynced_names_[i], &inode::durable_entries);
    if (!is_due[i]) left.push_back(std::move(unsynced_names_[i]));
  }
  unsynced_names_ = std::move(left);
}

void disk::commit_journal_up_to(std::uint64_t sequence) {
  committed_ = std::max(committed_, sequence);
  auto change = unsynced_names_.begin();
  for (; change != unsynced_names_.end() && change->sequence <= committed_; ++change) {
    apply(*change, &inode::durable_entries);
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

void disk::commit_journal() {
  if (model_ != disk_model::ext4) return;
  complete_syncs();
  commit_journal_up_to(sequence_);
  settle_files(true);
}

}  // namespace atomix::sim

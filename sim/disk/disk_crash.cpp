// SPDX-License-Identifier: Apache-2.0
// What a power cut leaves of the changes that are not durable, and how that is described.
#include "sim/disk/disk_operation.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace atomix::sim {
namespace {

// Returns an empty text if the contents are equal.
std::string describe_difference(const pages& before, const pages& now) {
  std::optional<std::uint64_t> first;
  std::uint64_t last = 0;
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < std::min(before.count(), now.count()); ++i) {
    if (!before.may_differ(now, i)) continue;
    const std::uint64_t begin = i * pages::page_bytes;
    const std::string one = before.read(begin, pages::page_bytes);
    const std::string other = now.read(begin, pages::page_bytes);
    const auto common = static_cast<std::ptrdiff_t>(std::min(one.size(), other.size()));
    const auto from = std::mismatch(one.begin(), one.begin() + common, other.begin()).first;
    if (from == one.begin() + common) continue;
    const auto to = std::mismatch(one.rend() - common, one.rend(), other.rend() - common).first;
    first = first.value_or(begin + static_cast<std::uint64_t>(from - one.begin()));
    last = begin + static_cast<std::uint64_t>(one.rend() - to) - 1;
    ++count;
  }
  std::string text;
  if (now.size() != before.size())
    text = absl::StrFormat(" has %d bytes instead of %d", now.size(), before.size());
  if (!first) return text;
  return absl::StrFormat(
      "%s lost writes between bytes %d and %d, in %d page%s",
      text.empty() ? "" : text + ", and",
      *first,
      last,
      count,
      count == 1 ? "" : "s");
}

}  // namespace

void disk::crash() {
  const names before = walk(&inode::entries);
  std::vector<pages> contents;
  contents.reserve(before.size());
  for (const auto& [path, each] : before)
    contents.push_back(each->cache);

  // Each crash has its own random stream, so that what one tears does not affect the next.
  prng chance = crashes_.fork();
  const auto happened = static_cast<std::size_t>(chance.below(in_flight_.size() + 1));
  counts_.cut_off += in_flight_.size() - happened;
  carry_out(happened, false);
  lose_unsynced(chance);
  end_process();

  last_loss_.clear();
  names now = walk(&inode::entries);
  auto content = contents.begin();
  for (const auto& [path, each] : before) {
    const auto left = now.extract(path);
    const std::string change = !left                   ? " is gone"
                               : left.mapped() != each ? " is an older one of that name again"
                                                       : describe_difference(*content, each->cache);
    if (!change.empty()) last_loss_.push_back(path + change);
    ++content;
  }
  for (const auto& [path, each] : now)
    last_loss_.push_back(path + " is back");
}

void disk::keep_some_names(prng& chance) {
  std::vector<bool> is_kept;
  bool may_move_folders = true;  // see `settle_names`
  for (const operation& change : unsynced_names_) {
    is_kept.push_back(chance.chance(1, 2) && (may_move_folders || !change.moves_folder()));
    if (!is_kept.back() && change.moves_folder()) may_move_folders = false;
  }
  // A rename needs the earlier ones of its file, or the file would keep an old name as well.
  std::set<const inode*> renamed;  // only looked up
  for (std::size_t i = is_kept.size(); model_ == disk_model::posix && i-- > 0;) {
    const operation& change = unsynced_names_[i];
    if (change.kind != operation_kind::rename) continue;
    if (is_kept[i]) renamed.insert(change.target.get());
    is_kept[i] = renamed.contains(change.target.get());
  }
  for (std::size_t i = 0; i < is_kept.size(); ++i)
    if (is_kept[i]) apply(unsynced_names_[i], &inode::durable_entries);
}

void disk::lose_unsynced(prng& chance) {
  const bool has_journal = model_ == disk_model::ext4;
  if (has_journal) {
    const std::uint64_t ends[] = {committed_, sequence_, chance.between(committed_, sequence_)};
    commit_journal_up_to(ends[chance.below(3)]);
    settle_files(false);
  }
  if (!has_journal) keep_some_names(chance);
  unsynced_names_.clear();
  root_->entries = root_->durable_entries;
  for (const auto& [path, each] : walk(&inode::durable_entries)) {
    if (!each->unsynced.empty()) has_journal ? tear_in_order(*each, chance) : tear(*each, chance);
    each->unsynced.clear();
    each->settled = {};
    each->cache = each->media;
    each->entries = each->durable_entries;
  }
  committed_ = sequence_;
  recount_links();
}

/// Leaves each page old, new or torn, because the cache writes pages back in any order. `left`
/// grows to at most `count` pages.
void disk::mix_pages(pages& left, const pages& wanted, std::size_t count, prng& chance) {
  for (std::size_t i = 0; i < std::max(count, left.count()); ++i) {
    if (!left.may_differ(wanted, i)) continue;
    const std::uint64_t fate = chance.below(3);  // old, new, torn
    if (fate == 0) ++counts_.pages_lost;
    if (fate == 2) ++counts_.pages_torn;
    if (fate == 0) continue;
    for (std::size_t s = 0; s < pages::page_bytes / pages::sector_bytes; ++s) {
      if (fate == 1 || chance.chance(1, 2)) left.take_sector(wanted, i, s);
    }
  }
}

void disk::tear(inode& file, prng& chance) {
  const std::uint64_t sizes[] = {file.media.size(), file.settled.size()};
  const auto [least, most] = std::minmax(sizes[0], sizes[1]);
  mix_pages(file.media, file.settled, file.settled.count(), chance);
  file.media.truncate(chance.chance(1, 3) ? chance.between(least, most) : sizes[chance.below(2)]);
}

// The size is a part of the journal, which gets it only after the appended data is written.
void disk::tear_in_order(inode& file, prng& chance) {
  pages wanted = file.media;
  std::uint64_t most = wanted.size();
  for (const operation& change : file.unsynced) {
    const bool is_in_journal = change.sequence <= committed_;
    if (change.kind == operation_kind::truncate) {
      if (!is_in_journal) break;
      wanted.truncate(most = change.offset);
      file.media.truncate(most);
    } else if (!change.abandoned) {
      wanted.write(change.offset, change.data);
      if (is_in_journal) most = wanted.size();
    }
  }
  const std::uint64_t least = file.media.size();
  const std::uint64_t whole_pages =
      chance.between(least, most) / pages::page_bytes * pages::page_bytes;
  const std::uint64_t sizes[] = {least, most, std::max(least, whole_pages)};
  const std::uint64_t size = sizes[chance.below(3)];
  mix_pages(file.media, wanted, 0, chance);
  if (size > least) file.media.write(least, wanted.read(least, size - least));
  file.media.truncate(size);
}

}  // namespace atomix::sim

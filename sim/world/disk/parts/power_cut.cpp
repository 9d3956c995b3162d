// SPDX-License-Identifier: Apache-2.0
#include "sim/world/disk/parts/power_cut.hpp"

#include "sim/world/disk/parts/inode_tree.hpp"

#include <algorithm>
#include <set>

namespace atomix::sim::disk_parts {

void power_cut::keep_some_names(const std::vector<operation>& changes) {
  std::vector<bool> is_kept;
  bool may_move_directories = true;  // see `write_back::settle_names`
  for (const operation& change : changes) {
    is_kept.push_back(rng_.chance(1, 2) && (may_move_directories || !change.moves_directory()));
    if (!is_kept.back() && change.moves_directory()) may_move_directories = false;
  }
  // A rename needs the earlier ones of its file, or the file would keep an old name as well.
  std::set<const inode*> renamed;  // only looked up
  for (std::size_t i = is_kept.size(); model_ == disk_model::posix && i-- > 0;) {
    const operation& change = changes[i];
    if (change.kind != operation_kind::rename) continue;
    if (is_kept[i]) renamed.insert(change.target.get());
    is_kept[i] = renamed.contains(change.target.get());
  }
  for (std::size_t i = 0; i < is_kept.size(); ++i)
    if (is_kept[i]) change_names(changes[i], on_media);
}

void power_cut::empty_cache(const inode_ref& root, std::uint64_t committed) {
  const bool has_journal = model_ == disk_model::ext4;
  root->entries = root->durable_entries;
  for (const auto& [path, each] : walk(root, on_media)) {
    if (!each->unsynced.empty()) has_journal ? tear_in_order(*each, committed) : tear(*each);
    each->unsynced.clear();
    each->settled = {};
    each->cache = each->media;
    each->entries = each->durable_entries;
  }
}

/// Leaves each page old, new or torn, because the cache writes pages back in any order. `left`
/// grows to at most `count` pages.
void power_cut::mix_pages(pages& left, const pages& wanted, std::size_t count) {
  for (std::size_t i = 0; i < std::max(count, left.count()); ++i) {
    if (!left.may_differ(wanted, i)) continue;
    const std::uint64_t fate = rng_.below(3);  // old, new, torn
    if (fate == 0) ++counts_.pages_lost;
    if (fate == 2) ++counts_.pages_torn;
    if (fate == 0) continue;
    for (std::size_t s = 0; s < pages::page_bytes / pages::sector_bytes; ++s) {
      if (fate == 1 || rng_.chance(1, 2)) left.take_sector(wanted, i, s);
    }
  }
}

void power_cut::tear(inode& file) {
  const std::uint64_t sizes[] = {file.media.size(), file.settled.size()};
  const auto [least, most] = std::minmax(sizes[0], sizes[1]);
  mix_pages(file.media, file.settled, file.settled.count());
  file.media.truncate(rng_.chance(1, 3) ? rng_.between(least, most) : sizes[rng_.below(2)]);
}

// The size is a part of the journal, which gets it only after the appended data is written.
void power_cut::tear_in_order(inode& file, std::uint64_t committed) {
  pages wanted = file.media;
  std::uint64_t most = wanted.size();
  for (const operation& change : file.unsynced) {
    const bool is_in_journal = change.sequence <= committed;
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
      rng_.between(least, most) / pages::page_bytes * pages::page_bytes;
  const std::uint64_t sizes[] = {least, most, std::max(least, whole_pages)};
  const std::uint64_t size = sizes[rng_.below(3)];
  mix_pages(file.media, wanted, 0);
  if (size > least) file.media.write(least, wanted.read(least, size - least));
  file.media.truncate(size);
}

}  // namespace atomix::sim::disk_parts

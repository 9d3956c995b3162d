// SPDX-License-Identifier: Apache-2.0
// Copies of a disk. They share its pages until one of them writes.
#include "sim/disk/disk_operation.hpp"

#include <utility>

namespace atomix::sim {

void disk::recount_links() {
  const names all = walk(&inode::entries);
  named_bytes_ = 0;
  for (const auto& [path, each] : all)
    each->links = 0;
  for (const auto& [path, each] : all) {
    if (each->links++ == 0) named_bytes_ += each->cache.size();
    each->path = path;
  }
}

// Everything in the copy is durable.
std::unique_ptr<disk> disk::copy_of(view in, with_rot keeps) const {
  auto copy = std::make_unique<disk>(prng{0}, model_);
  std::map<const inode*, inode_ref> twins;  // only looked up: the order does not matter
  for (std::vector left{std::pair{root_, copy->root_}}; !left.empty();) {
    const auto [original, twin] = std::move(left.back());
    left.pop_back();
    twin->is_folder = original->is_folder;
    twin->attributes = original->attributes;
    twin->cache = twin->media = in == &inode::entries ? original->cache : original->media;
    if (keeps == with_rot::yes) twin->rot = original->rot;
    for (const auto& [name, each] : (*original).*in) {
      inode_ref& known = twins[each.get()];
      if (known == nullptr) left.emplace_back(each, known = std::make_shared<inode>());
      twin->entries[name] = twin->durable_entries[name] = known;
    }
  }
  copy->recount_links();
  return copy;
}

std::unique_ptr<disk> disk::copy_of_media() const {
  auto copy = copy_of(&inode::durable_entries, with_rot::no);
  copy->was_altered_ = was_altered_;
  return copy;
}

std::unique_ptr<disk> disk::copy_of_cache(with_rot keeps) const {
  return copy_of(&inode::entries, keeps);
}

std::unique_ptr<disk> disk::clone(prng chance) const {
  auto copy = std::make_unique<disk>(chance, model_);
  copy->was_altered_ = was_altered_;
  copy->root_ = root_;
  copy->named_bytes_ = named_bytes_;
  copy->unsynced_names_ = unsynced_names_;
  copy->in_flight_ = in_flight_;
  copy->sequence_ = sequence_;
  copy->committed_ = committed_;
  // Each of these references still leads to an inode of this disk.
  std::vector<inode_ref*> left{&copy->root_};
  for (auto* changes : {&copy->unsynced_names_, &copy->in_flight_}) {
    for (operation& each : *changes)
      left.insert(left.end(), {&each.target, &each.from.folder, &each.to.folder});
  }
  std::map<const inode*, inode_ref> twins{{nullptr, nullptr}};  // only looked up
  while (!left.empty()) {
    inode_ref& original = *left.back();
    left.pop_back();
    const auto [twin, is_new] = twins.try_emplace(original.get());
    if (is_new) twin->second = std::make_shared<inode>(*original);
    original = twin->second;
    if (!is_new) continue;
    original->handles = 0;
    for (names* entries : {&original->entries, &original->durable_entries}) {
      for (auto& [name, each] : *entries)
        left.push_back(&each);
    }
  }
  return copy;
}

std::unique_ptr<disk> disk::copy_after_crash(prng chance) const {
  auto copy = clone(chance);
  copy->crash();
  return copy;
}

void disk::take_files_of(disk& other) {
  std::swap(root_, other.root_);
  std::swap(in_flight_, other.in_flight_);
  std::swap(unsynced_names_, other.unsynced_names_);
  std::swap(named_bytes_, other.named_bytes_);
  std::swap(sequence_, other.sequence_);
  std::swap(committed_, other.committed_);
  chance_ = other.chance_;
  crashes_ = other.crashes_;
  ++media_version_;
  end_process();
}

}  // namespace atomix::sim

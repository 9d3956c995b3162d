// SPDX-License-Identifier: Apache-2.0
// Copies of a disk. They share its pages until one of them writes.
#include "sim/world/disk/disk.hpp"
#include "sim/world/disk/parts/inode_tree.hpp"
#include "sim/world/disk/parts/write_back.hpp"

#include <utility>

namespace atomix::sim {

std::unique_ptr<disk> disk::another_with(inode_ref root) const {
  auto other = std::make_unique<disk>(prng{0}, changes_->model());
  other->root_ = std::move(root);
  other->named_bytes_ = recount_links(other->root_);
  return other;
}

std::unique_ptr<disk> disk::copy_of_media() const {
  auto copy = another_with(durable_copy(root_, disk_parts::on_media, false));
  copy->altered_ = altered_;
  return copy;
}

std::unique_ptr<disk> disk::copy_of_cache(with_corruption keeps) const {
  return another_with(durable_copy(root_, disk_parts::in_cache, keeps == with_corruption::yes));
}

std::unique_ptr<disk> disk::clone(prng rng) const {
  auto copy = std::make_unique<disk>(rng, changes_->model());
  copy->altered_ = altered_;
  copy->root_ = root_;
  copy->named_bytes_ = named_bytes_;
  *copy->changes_ = *changes_;
  std::vector<inode_ref*> references = copy->changes_->references();
  references.push_back(&copy->root_);
  replace_by_copies(std::move(references));
  return copy;
}

std::unique_ptr<disk> disk::copy_after_crash(prng rng) const {
  auto copy = clone(rng);
  copy->crash();
  return copy;
}

void disk::take_files_of(disk& other) {
  std::swap(root_, other.root_);
  changes_->swap_changes(*other.changes_);
  std::swap(named_bytes_, other.named_bytes_);
  rng_ = other.rng_;
  crashes_ = other.crashes_;
  ++media_version_;
  end_process();
}

}  // namespace atomix::sim

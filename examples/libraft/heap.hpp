// SPDX-License-Identifier: Apache-2.0
// The memory of one libraft instance. A killed node cannot call `raft_close`, and the test's
// process lives on, so the heap frees whatever the library still holds.
#pragma once

#include <cstdlib>
#include <unordered_set>

#include "libraft.hpp"

namespace libraft_example {

class heap {
 public:
  heap() = default;
  heap(const heap&) = delete;
  heap& operator=(const heap&) = delete;
  ~heap() {
    raft_heap_set_default();
    for (void* block : blocks_)
      std::free(block);
  }

  // libraft has one allocator for all nodes of the test: call this before each call of the library.
  void select() { raft_heap_set(&functions_); }

 private:
  static void* keep(void* self, void* block) {
    static_cast<heap*>(self)->blocks_.insert(block);
    return block;
  }
  static void* forget(void* self, void* block) {
    static_cast<heap*>(self)->blocks_.erase(block);
    return block;
  }

  std::unordered_set<void*> blocks_;
  // Blocks are zeroed, so that a read of an unset field gives the same in each run of a seed.
  raft_heap functions_{
      this,
      [](void* self, size_t size) { return keep(self, std::calloc(1, size)); },
      [](void* self, void* block) { std::free(forget(self, block)); },
      [](void* self, size_t count, size_t size) { return keep(self, std::calloc(count, size)); },
      [](void* self, void* block, size_t size) {
        return keep(self, std::realloc(forget(self, block), size));
      },
      [](void* self, size_t step, size_t size) {
        return keep(self, std::aligned_alloc(step, size));
      },
      [](void* self, size_t, void* block) { std::free(forget(self, block)); }};
};

}  // namespace libraft_example

// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/shared_pages.hpp"

#include <sys/mman.h>

#include <bit>

namespace atomix::guest {

namespace {

constexpr unsigned char vdso_image[] = {
#include <guest_vdso.inc>
};
static_assert(shared_pages::vdso + sizeof vdso_image <= edge_map_address);
static_assert(edge_map_address + sizeof(edge_map) <= shared_pages_address + shared_pages::size);

}  // namespace

shared_pages::shared_pages() {
  file_.resize(size);
  file_.write(gate - shared_pages_address, gate_code);
  file_.write(vdso - shared_pages_address, bytes_of(vdso_image));
  memory_ = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor(), 0);
  if (memory_ == MAP_FAILED) give_up("map the clock of a guest");
}

shared_pages::~shared_pages() {
  ::munmap(memory_, size);
}

address shared_pages::put(std::string_view bytes) {
  bytes.copy(static_cast<char*>(memory_) + (scratch - shared_pages_address), bytes.size());
  return scratch;
}

std::vector<std::uint32_t> shared_pages::take_new_edges() {
  const char* const place = static_cast<char*>(memory_) + (edge_map_address - shared_pages_address);
  const auto& all = *reinterpret_cast<const edge_map*>(place);
  if (all.count == (taken_edges_ == nullptr ? 0 : taken_edges_->count)) return {};
  if (taken_edges_ == nullptr) taken_edges_ = std::make_unique<edge_map>();
  std::vector<std::uint32_t> slots;
  for (std::uint32_t i = 0; i < edge_map::word_count; ++i) {
    for (auto bits = all.words[i] & ~taken_edges_->words[i]; bits != 0; bits &= bits - 1)
      slots.push_back(64 * i + static_cast<std::uint32_t>(std::countr_zero(bits)));
  }
  *taken_edges_ = all;
  return slots;
}

}  // namespace atomix::guest

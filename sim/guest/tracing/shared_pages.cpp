// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/shared_pages.hpp"

#include <sys/mman.h>

namespace atomix::guest {

namespace {

constexpr unsigned char vdso_image[] = {
#include <guest_vdso.inc>
};
static_assert(shared_pages::vdso + sizeof vdso_image <= shared_pages_address + shared_pages::size);

}  // namespace

shared_pages::shared_pages() {
  file_.resize(size);
  file_.write(gate - shared_pages_address, gate_code);
  file_.write(vdso - shared_pages_address, bytes_of(vdso_image));
  memory_ = ::mmap(nullptr, page_bytes, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor(), 0);
  if (memory_ == MAP_FAILED) give_up("map the clock of a guest");
}

shared_pages::~shared_pages() {
  ::munmap(memory_, page_bytes);
}

address shared_pages::put(std::string_view bytes) {
  bytes.copy(static_cast<char*>(memory_) + (scratch - shared_pages_address), bytes.size());
  return scratch;
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file Memory that processes share, and that belongs to no file.
#pragma once

#include "sim/guest/base/real_file.hpp"
#include "sim/guest/files/open_file.hpp"

namespace atomix::guest {

class shared_memory final : public memory_object {
 public:
  explicit shared_memory(word size) { file_.resize(size); }
  int descriptor() override { return file_.descriptor(); }

 private:
  real_file file_ = real_file::in_memory();
};

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file Shows the requests that wait in a writer.
#pragma once

#include "actors/base/parse.hpp"

#include "net/batch_writer.hpp"

namespace atomix::actors {

inline wire::RequestBatch requests_in(net::request_writer copy) {
  std::string frame = copy.take_frames(net::frame_bytes_max);
  return parse<wire::RequestBatch>(frame.erase(0, net::frame_header_bytes)).value();
}

}  // namespace atomix::actors

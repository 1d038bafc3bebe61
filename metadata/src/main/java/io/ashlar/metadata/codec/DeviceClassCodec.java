package io.ashlar.metadata.codec;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceClass.Source;
import io.ashlar.metadata.proto.Rows;

/** Encodes and decodes the command and the event that assign a class to a device. */
final class DeviceClassCodec {

    private DeviceClassCodec() {}

    static Rows.DeviceClassAssignment encode(Command.SetDeviceClass c) {
        return encode(c.server(), c.device(), c.deviceClass(), c.source());
    }

    static Rows.DeviceClassAssignment encode(Event.DeviceClassSet e) {
        return encode(e.server(), e.device(), e.deviceClass(), e.source());
    }

    private static Rows.DeviceClassAssignment encode(
            ServerId server, DeviceId device, DeviceClass name, Source source) {
        return Rows.DeviceClassAssignment.newBuilder()
                .setServer(server.name())
                .setDevice(IdCodec.device(device))
                .setDeviceClass(name.name())
                .setSource(
                        switch (source) {
                            case OPERATOR -> Rows.DeviceClassSource.DEVICE_CLASS_SOURCE_OPERATOR;
                            case CONFIGURATION ->
                                    Rows.DeviceClassSource.DEVICE_CLASS_SOURCE_CONFIGURATION;
                            case DETECTION -> Rows.DeviceClassSource.DEVICE_CLASS_SOURCE_DETECTION;
                        })
                .build();
    }

    static Command.SetDeviceClass command(Rows.DeviceClassAssignment p) {
        return new Command.SetDeviceClass(
                new ServerId(p.getServer()),
                IdCodec.device(p.getDevice()),
                new DeviceClass(p.getDeviceClass()),
                switch (p.getSource()) {
                    case DEVICE_CLASS_SOURCE_OPERATOR -> Source.OPERATOR;
                    case DEVICE_CLASS_SOURCE_CONFIGURATION -> Source.CONFIGURATION;
                    case DEVICE_CLASS_SOURCE_DETECTION -> Source.DETECTION;
                    case DEVICE_CLASS_SOURCE_UNSPECIFIED, UNRECOGNIZED ->
                            throw Parsing.unknownKind("source of a device class");
                });
    }

    static Event.DeviceClassSet event(Rows.DeviceClassAssignment p) {
        Command.SetDeviceClass c = command(p);
        return new Event.DeviceClassSet(c.server(), c.device(), c.deviceClass(), c.source());
    }
}

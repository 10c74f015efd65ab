// The application around the manual's provider. As @nestjs/typeorm does, it closes the database in the last hook.
import { Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { DataSource } from "typeorm";
import { Invoices } from "./invoices.js";

const connect = () => new DataSource({ type: "postgres", database: "shop" }).initialize();

@Module({ providers: [Invoices, { provide: DataSource, useFactory: connect }] })
class Shop {
  constructor(private readonly db: DataSource) {}

  onApplicationShutdown() {
    return this.db.destroy();
  }
}

const app = await NestFactory.createApplicationContext(Shop);
app.enableShutdownHooks();
